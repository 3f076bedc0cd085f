// The pool owns which copy each lane has, and when that copy is replaced. Its callers, `check` and
// `chaos explore`, own what runs on the lanes. Calls for the same lane must not overlap.
import type { KubeObject } from "@flotilla/api";
import { type Copies, type Copy, NotReadyError } from "./copies.ts";

/** The lane whose copy keeps the manifests' names. The extra lanes are numbered from 1. */
export const MAIN_LANE = 0;

/** The maximum number of pods across all copies. */
const MAX_PODS = 30;

/** Returns how many of the requested lanes fit into the cluster, and at least one. */
export const limitLanes = (requested: number, podsPerCopy: number): number =>
  Math.max(1, Math.min(requested, Math.floor(MAX_PODS / podsPerCopy)));

export interface CopyPoolDeps {
  copies: Pick<Copies, "deploy" | "remove">;
  /** How long a new copy may take to become ready. */
  timeoutMs: number;
  /**
   * Gets a used copy ready for another run.
   * @throws Error if the copy has to be replaced
   */
  recover: (copy: Copy) => Promise<Copy>;
  /**
   * Tests a new or recovered copy.
   * @throws Error if the copy doesn't work
   */
  verify?: (copy: Copy, origin: "new" | "recovered") => Promise<void>;
  signal: AbortSignal;
}

interface Entry {
  copy: Copy;
  /**
   * - ready: a run can start on the copy.
   * - used: the copy has survived a run, and has to recover before the next.
   * - suspect: the copy may distort the next run, so it will be replaced.
   */
  state: "ready" | "used" | "suspect";
}

/** Keeps a copy of an application for each lane. A lane runs one experiment at a time. */
export class CopyPool {
  private readonly objects: readonly KubeObject[];
  private readonly deps: CopyPoolDeps;
  private readonly lanes = new Map<number, Entry>();

  /** @param main a copy of these objects for the main lane, if one is already ready and verified */
  constructor(objects: readonly KubeObject[], deps: CopyPoolDeps, main?: Copy) {
    this.objects = objects;
    this.deps = deps;
    if (main) this.lanes.set(MAIN_LANE, { copy: main, state: "ready" });
  }

  /**
   * Gets a lane's copy ready. It reuses the last one if that still works, or else deploys another.
   * @throws Error if the new copy doesn't start or work
   */
  async prepare(lane: number): Promise<Copy> {
    const { copies, timeoutMs, recover, signal } = this.deps;
    const entry = this.lanes.get(lane);
    if (entry?.state === "ready") return entry.copy;

    if (entry?.state === "used") {
      try {
        return await this.admit(lane, await recover(entry.copy), "recovered");
      } catch {
        signal.throwIfAborted(); // otherwise, a new copy is the remedy for any problem
      }
    }

    await this.remove(lane);
    try {
      const isExtra = lane !== MAIN_LANE;
      return await this.admit(
        lane,
        await copies.deploy(this.objects, { isExtra, timeoutMs }),
        "new",
      );
    } catch (error) {
      if (error instanceof NotReadyError) await copies.remove(error.placement);
      throw error;
    }
  }

  /** Prepares a lane's copy for one run. Without a call to `keep`, the next run gets a new one. */
  async acquire(lane: number): Promise<Copy> {
    const copy = await this.prepare(lane);
    this.lanes.set(lane, { copy, state: "suspect" });
    return copy;
  }

  /** Records that a lane's copy has survived its run, so that the next run may reuse it. */
  keep(lane: number): void {
    const entry = this.lanes.get(lane);
    if (entry) entry.state = "used";
  }

  /** Deletes a lane's copy, if it has one. */
  async remove(lane: number): Promise<void> {
    const entry = this.lanes.get(lane);
    this.lanes.delete(lane);
    if (entry) await this.deps.copies.remove(entry.copy.placement);
  }

  /** Forgets all copies without deleting them, because restoring a snapshot does that. */
  forgetAll(): void {
    this.lanes.clear();
  }

  private async admit(lane: number, copy: Copy, origin: "new" | "recovered"): Promise<Copy> {
    this.lanes.set(lane, { copy, state: "suspect" });
    await this.deps.verify?.(copy, origin);
    this.lanes.set(lane, { copy, state: "ready" });
    return copy;
  }
}
