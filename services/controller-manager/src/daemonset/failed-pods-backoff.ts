import type { DaemonSet, Pod, Stored } from "@flotilla/api";
import { Backoff, type Clock, type Random } from "@flotilla/base";
import { targetNode } from "./template.ts";

const RETRY = { initial_ms: 1_000, max_ms: 15 * 60_000 };
/** As in upstream's flowcontrol.Backoff, the backoff is reset after this long. */
const BACKOFF_RESET_MS = 2 * RETRY.max_ms;

/** Per-node backoff for replacing a daemon pod that keeps failing (upstream's failedPodsBackoff). */
export class FailedPodsBackoff {
  private readonly clock: Clock;
  private readonly backoff: Backoff;
  /** When the pod may be replaced again (monotonic), in the order of the last replacements. */
  private readonly notBefore_ms = new Map<string, { started_ms: number; next_ms: number }>();

  constructor(clock: Clock, random: Random) {
    this.clock = clock;
    this.backoff = new Backoff(RETRY, random);
  }

  /** The number of tracked keys. */
  get size(): number {
    return this.notBefore_ms.size;
  }

  /** Returns the failed pods that may be replaced now, and how long the next of the others has to wait. */
  due({ metadata: { uid, generation } }: DaemonSet, failed: Stored<Pod>[]): { pods: Stored<Pod>[]; wait_ms?: number } {
    // An update of the DaemonSet may have fixed the cause, so a new generation resets the backoff.
    const waits = new Map(failed.map((pod) => [pod, this.begin(`${uid}/${generation}/${targetNode(pod)}`)]));
    const pods = failed.filter((pod) => waits.get(pod) === 0);
    return pods.length === failed.length ? { pods } : { pods, wait_ms: Math.min(...[...waits.values()].filter((wait) => wait > 0)) };
  }

  /**
   * Returns the remaining backoff in milliseconds. If it is 0, the replacement is recorded. @param key identifies the DaemonSet and the
   * node
   */
  begin(key: string): number {
    const now_ms = this.clock.monotonic();
    for (const [old, { started_ms }] of this.notBefore_ms) {
      if (now_ms - started_ms < BACKOFF_RESET_MS) break;
      this.notBefore_ms.delete(old);
      this.backoff.reset(old);
    }
    const left_ms = (this.notBefore_ms.get(key)?.next_ms ?? 0) - now_ms;
    if (left_ms > 0) return left_ms;
    this.notBefore_ms.delete(key);
    this.notBefore_ms.set(key, { started_ms: now_ms, next_ms: now_ms + this.backoff.next(key) });
    return 0;
  }
}
