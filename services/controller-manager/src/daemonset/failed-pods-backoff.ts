import type { DaemonSet, Pod, Stored } from "@flotilla/api";
import { Backoff, type Clock, type Random } from "@flotilla/base";
import { targetNode } from "./template.ts";

const RETRY = { initialMs: 1_000, maxMs: 15 * 60_000 };
/** The time after which the backoff is reset, as in upstream's flowcontrol.Backoff. */
const BACKOFF_RESET_MS = 2 * RETRY.maxMs;

/**
 * Per-node backoff for replacing a daemon pod that keeps failing (upstream's failedPodsBackoff).
 */
export class FailedPodsBackoff {
  private readonly clock: Clock;
  private readonly backoff: Backoff;
  /** When the pod may be replaced again (monotonic), in the order of the last replacements. */
  private readonly notBeforeMs = new Map<string, { startedMs: number; nextMs: number }>();

  constructor(clock: Clock, random: Random) {
    this.clock = clock;
    this.backoff = new Backoff(RETRY, random);
  }

  /** Returns the number of tracked keys. */
  get size(): number {
    return this.notBeforeMs.size;
  }

  /**
   * Returns the failed pods that may be replaced now, and how long the next of the others has to
   * wait.
   */
  due(
    { metadata: { uid, generation } }: DaemonSet,
    failed: Stored<Pod>[],
  ): { pods: Stored<Pod>[]; waitMs?: number } {
    // An update of the DaemonSet may have fixed the cause, so a new generation resets the backoff.
    const waits = new Map(
      failed.map((pod) => [pod, this.begin(`${uid}/${generation}/${targetNode(pod)}`)]),
    );
    const pods = failed.filter((pod) => waits.get(pod) === 0);
    return pods.length === failed.length
      ? { pods }
      : { pods, waitMs: Math.min(...[...waits.values()].filter((wait) => wait > 0)) };
  }

  /**
   * Returns the remaining backoff in milliseconds. If it is 0, the replacement is recorded.
   * @param key identifies the DaemonSet and the node
   */
  begin(key: string): number {
    const nowMs = this.clock.monotonic();
    for (const [old, { startedMs }] of this.notBeforeMs) {
      if (nowMs - startedMs < BACKOFF_RESET_MS) break;
      this.notBeforeMs.delete(old);
      this.backoff.reset(old);
    }
    const leftMs = (this.notBeforeMs.get(key)?.nextMs ?? 0) - nowMs;
    if (leftMs > 0) return leftMs;
    this.notBeforeMs.delete(key);
    this.notBeforeMs.set(key, { startedMs: nowMs, nextMs: nowMs + this.backoff.next(key) });
    return 0;
  }
}
