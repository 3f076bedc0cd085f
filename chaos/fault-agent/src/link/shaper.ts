/** The maximum packet size. A smaller bucket would never admit such a packet. */
const PACKET_BYTES_MAX = 1600;

/** A token bucket with one token per byte. */
class Bucket {
  private readonly rate_bytes: number;
  private readonly size_bytes: number;
  private level_bytes: number;
  private at_ms = Number.NEGATIVE_INFINITY;

  constructor(rate_bytes: number, size_bytes: number) {
    this.rate_bytes = rate_bytes;
    this.size_bytes = Math.max(size_bytes, PACKET_BYTES_MAX);
    this.level_bytes = this.size_bytes;
  }

  /** Returns the earliest time at which the bucket has this many tokens. */
  ready(from_ms: number, bytes: number): number {
    const missing = bytes - this.levelAt(from_ms);
    return missing > 0 ? from_ms + (missing / this.rate_bytes) * 1000 : from_ms;
  }

  take(at_ms: number, bytes: number): void {
    this.level_bytes = this.levelAt(at_ms) - bytes;
    this.at_ms = at_ms;
  }

  private levelAt(at_ms: number): number {
    if (this.at_ms === Number.NEGATIVE_INFINITY) return this.size_bytes;
    return Math.min(this.size_bytes, this.level_bytes + ((at_ms - this.at_ms) / 1000) * this.rate_bytes);
  }
}

export interface ShaperLimits {
  rateBytes: number;
  burstBytes: number;
  queueBytes: number;
  /** The peak rate during a burst, or 0 for no limit. */
  peakRateBytes: number;
  peakBurstBytes: number;
}

/** Limits bandwidth with a token bucket, like tc-tbf(8): packets are queued, and dropped if the queue is full. */
export class Shaper {
  private readonly buckets: Bucket[];
  private readonly queue_bytes: number;
  /** Queued packets, in departure order. */
  private readonly waiting: { departure_ms: number; bytes: number }[] = [];
  private waiting_bytes = 0;
  private last_ms = Number.NEGATIVE_INFINITY;

  constructor({ rateBytes, burstBytes, queueBytes, peakRateBytes, peakBurstBytes }: ShaperLimits) {
    this.buckets = [new Bucket(rateBytes, burstBytes)];
    if (peakRateBytes > 0) this.buckets.push(new Bucket(peakRateBytes, peakBurstBytes));
    this.queue_bytes = queueBytes;
  }

  /** Returns a packet's departure time, or undefined if the queue is full. */
  pass(now_ms: number, bytes: number): number | undefined {
    while (this.waiting[0] && this.waiting[0].departure_ms <= now_ms) {
      this.waiting_bytes -= this.waiting[0].bytes;
      this.waiting.shift();
    }
    const from_ms = Math.max(now_ms, this.last_ms);
    const departure_ms = Math.max(...this.buckets.map((bucket) => bucket.ready(from_ms, bytes)));
    if (departure_ms > now_ms) {
      if (this.waiting_bytes + bytes > this.queue_bytes) return undefined;
      this.waiting.push({ departure_ms, bytes });
      this.waiting_bytes += bytes;
    }
    for (const bucket of this.buckets) bucket.take(departure_ms, bytes);
    this.last_ms = departure_ms;
    return departure_ms;
  }
}
