import { Transform } from "node:stream";
import type { Clock, Timer } from "@flotilla/base";
import type { BandwidthLimit } from "../routing/route.ts";

/** Throttles a response body, like nginx's `limit_rate`. */
export class ThrottledBody extends Transform {
  private readonly clock: Clock;
  private readonly bandwidth: BandwidthLimit;
  private readonly startedMs: number;
  private sentBytes = 0;
  private timer: Timer | undefined;

  constructor(clock: Clock, bandwidth: BandwidthLimit) {
    super();
    this.clock = clock;
    this.bandwidth = bandwidth;
    this.startedMs = clock.monotonic();
  }

  override _transform(chunk: Buffer, _encoding: string, done: () => void): void {
    const { perSecondBytes, afterBytes } = this.bandwidth;
    let rest = chunk;
    const send = () => {
      while (rest.length > 0) {
        const freeBytes = afterBytes - this.sentBytes;
        const dueMs = this.startedMs + (Math.max(0, -freeBytes) / perSecondBytes) * 1000;
        const waitMs = dueMs - this.clock.monotonic();
        if (waitMs > 0) {
          this.timer = this.clock.setTimeout(send, waitMs);
          return;
        }
        // Sends a chunk every 100 ms for a smooth rate.
        const slice = rest.subarray(0, freeBytes > 0 ? freeBytes : Math.ceil(perSecondBytes / 10));
        this.sentBytes += slice.length;
        rest = rest.subarray(slice.length);
        this.push(slice);
      }
      done();
    };
    send();
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.timer?.cancel();
    done(error);
  }
}
