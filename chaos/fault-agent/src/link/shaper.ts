/** The maximum packet size. A smaller bucket would never admit such a packet. */
const MAX_PACKET_BYTES = 1600;

/** A token bucket with one token per byte. */
class Bucket {
  private readonly rateBytes: number;
  private readonly sizeBytes: number;
  private levelBytes: number;
  private atMs = Number.NEGATIVE_INFINITY;

  constructor(rateBytes: number, sizeBytes: number) {
    this.rateBytes = rateBytes;
    this.sizeBytes = Math.max(sizeBytes, MAX_PACKET_BYTES);
    this.levelBytes = this.sizeBytes;
  }

  /** Returns the earliest time at which the bucket has this many tokens. */
  ready(fromMs: number, bytes: number): number {
    const missing = bytes - this.levelAt(fromMs);
    return missing > 0 ? fromMs + (missing / this.rateBytes) * 1000 : fromMs;
  }

  take(atMs: number, bytes: number): void {
    this.levelBytes = this.levelAt(atMs) - bytes;
    this.atMs = atMs;
  }

  private levelAt(atMs: number): number {
    if (this.atMs === Number.NEGATIVE_INFINITY) return this.sizeBytes;
    return Math.min(this.sizeBytes, this.levelBytes + ((atMs - this.atMs) / 1000) * this.rateBytes);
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

/**
 * Limits bandwidth with a token bucket, like tc-tbf(8): packets are queued, and dropped if the
 * queue is full.
 */
export class Shaper {
  private readonly buckets: Bucket[];
  private readonly queueBytes: number;
  /** Queued packets, in departure order. */
  private readonly waiting: { departureMs: number; bytes: number }[] = [];
  private waitingBytes = 0;
  private lastMs = Number.NEGATIVE_INFINITY;

  constructor({ rateBytes, burstBytes, queueBytes, peakRateBytes, peakBurstBytes }: ShaperLimits) {
    this.buckets = [new Bucket(rateBytes, burstBytes)];
    if (peakRateBytes > 0) this.buckets.push(new Bucket(peakRateBytes, peakBurstBytes));
    this.queueBytes = queueBytes;
  }

  /** Returns a packet's departure time, or undefined if the queue is full. */
  pass(nowMs: number, bytes: number): number | undefined {
    while (this.waiting[0] && this.waiting[0].departureMs <= nowMs) {
      this.waitingBytes -= this.waiting[0].bytes;
      this.waiting.shift();
    }
    const fromMs = Math.max(nowMs, this.lastMs);
    const departureMs = Math.max(...this.buckets.map((bucket) => bucket.ready(fromMs, bytes)));
    if (departureMs > nowMs) {
      if (this.waitingBytes + bytes > this.queueBytes) return undefined;
      this.waiting.push({ departureMs, bytes });
      this.waitingBytes += bytes;
    }
    for (const bucket of this.buckets) bucket.take(departureMs, bytes);
    this.lastMs = departureMs;
    return departureMs;
  }
}
