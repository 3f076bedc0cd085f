const MAX_SECONDS = 32;
/** The delay doubles if at least this many requests per second were rejected. */
const HIGH_RATE = 3;

/**
 * Chooses the Retry-After header for the requests that a priority level rejects. The delay doubles
 * while many are rejected, and shrinks by a second at a time while few are. Upstream:
 * droppedRequestsTracker in apiserver/pkg/util/flowcontrol.
 */
export class RetryAfter {
  private seconds = 1;
  private doubledAt = Number.NEGATIVE_INFINITY;
  /** The number of rejections in each of the recent seconds that had any. */
  private readonly counts = new Map<number, number>();

  /** Records a rejection, and returns the delay in seconds. */
  next(nowMs: number): number {
    const second = Math.floor(nowMs / 1000);
    const count = this.counts.get(second) ?? 0;
    if (count === 0) this.adjust(second);
    this.counts.set(second, count + 1);
    return this.seconds;
  }

  private adjust(second: number): void {
    let rejected = 0;
    for (const [at, count] of this.counts) {
      if (second - at <= this.seconds) rejected += count;
      if (second - at > MAX_SECONDS) this.counts.delete(at);
    }

    if (second - this.doubledAt >= this.seconds && rejected >= HIGH_RATE * this.seconds) {
      this.seconds = Math.min(2 * this.seconds, MAX_SECONDS);
      this.doubledAt = second;
    } else if (rejected < this.seconds && this.seconds > 1) {
      this.seconds--;
    }
  }
}
