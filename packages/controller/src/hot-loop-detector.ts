/**
 * A key counts as immediately requeued if it is added again within this time after it was
 * processed.
 */
const IMMEDIATE_MS = 100;
/**
 * This many consecutive requeues are not delayed, because a busy object legitimately has many
 * events.
 */
const UNTHROTTLED_REQUEUES = 100;
/** Each further requeue waits one millisecond longer than the previous one, up to this limit. */
const MAX_WAIT_MS = 1_000;

/**
 * Counts the consecutive immediate requeues of each key. This detects hot loops, such as two
 * controllers that undo each other's changes. Invariant: it only tracks keys that are in the queue
 * or have just left it, so its size is bounded by theirs.
 */
export class HotLoopDetector {
  /**
   * Immediately requeued keys that are now queued or being processed, with their number of
   * consecutive requeues.
   */
  private readonly requeueCounts = new Map<string, number>();
  /** Keys that have just been processed, oldest first. */
  private readonly recent = new Map<string, { times: number; atMs: number }>();

  /**
   * Records that the key was added.
   * @returns its number of consecutive requeues, and the resulting delay
   */
  added(key: string, nowMs: number): { times: number; waitMs: number } {
    const before = this.recent.get(key);
    this.recent.delete(key);
    const again = before !== undefined && nowMs - before.atMs <= IMMEDIATE_MS;
    const times = again ? before.times + 1 : (this.requeueCounts.get(key) ?? 0);
    if (times > 0) this.requeueCounts.set(key, times);
    return { times, waitMs: Math.min(Math.max(times - UNTHROTTLED_REQUEUES, 0), MAX_WAIT_MS) };
  }

  /** Records that the key has been processed. */
  processed(key: string, nowMs: number): void {
    this.recent.delete(key);
    this.recent.set(key, { times: this.requeueCounts.get(key) ?? 0, atMs: nowMs });
    this.requeueCounts.delete(key);
    for (const [old, { atMs }] of this.recent) {
      if (nowMs - atMs <= IMMEDIATE_MS) break;
      this.recent.delete(old);
    }
  }
}
