import type { DaemonSet, Pod, Stored } from "@flotilla/api";
import { Backoff, type Clock, type Random } from "@flotilla/base";
import { targetNode } from "./template.ts";

const RETRY = { initial_ms: 1_000, max_ms: 15 * 60_000 };
/** As in upstream's back-off, failures this long ago don't count any more. */
const FORGOTTEN_MS = 2 * RETRY.max_ms;

/** If a daemon pod keeps failing on a node, it is replaced there with increasing delays. */
export class Replacements {
  private readonly clock: Clock;
  private readonly backoff: Backoff;
  /** When the pod may be replaced again (monotonic), in the order of the last replacements. */
  private readonly notBefore_ms = new Map<string, { begun_ms: number; next_ms: number }>();

  constructor(clock: Clock, random: Random) {
    this.clock = clock;
    this.backoff = new Backoff(RETRY, random);
  }

  /** How many places are remembered. */
  get size(): number {
    return this.notBefore_ms.size;
  }

  /** Returns the failed pods that may be replaced now, and how long the next of the others has to wait. */
  due({ metadata: { uid, generation } }: DaemonSet, failed: Stored<Pod>[]): { pods: Stored<Pod>[]; wait_ms?: number } {
    // A changed DaemonSet may have mended the cause, so earlier failures don't delay its pods.
    const waits = new Map(failed.map((pod) => [pod, this.begin(`${uid}/${generation}/${targetNode(pod)}`)]));
    const pods = failed.filter((pod) => waits.get(pod) === 0);
    return pods.length === failed.length ? { pods } : { pods, wait_ms: Math.min(...[...waits.values()].filter((wait) => wait > 0)) };
  }

  /** Returns how long a replacement has to wait. If this is 0, it counts as begun. @param place the DaemonSet and the node */
  begin(place: string): number {
    const now_ms = this.clock.monotonic();
    for (const [old, { begun_ms }] of this.notBefore_ms) {
      if (now_ms - begun_ms < FORGOTTEN_MS) break;
      this.notBefore_ms.delete(old);
      this.backoff.reset(old);
    }
    const left_ms = (this.notBefore_ms.get(place)?.next_ms ?? 0) - now_ms;
    if (left_ms > 0) return left_ms;
    this.notBefore_ms.delete(place);
    this.notBefore_ms.set(place, { begun_ms: now_ms, next_ms: now_ms + this.backoff.next(place) });
    return 0;
  }
}
