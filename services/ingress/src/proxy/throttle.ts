import { Transform } from "node:stream";
import type { Clock, Timer } from "@flotilla/base";
import type { BandwidthLimit } from "../routing/route.ts";

/** Throttles a response body, like nginx's `limit_rate`. */
export class ThrottledBody extends Transform {
  private readonly clock: Clock;
  private readonly bandwidth: BandwidthLimit;
  private readonly started_ms: number;
  private sent_bytes = 0;
  private timer: Timer | undefined;

  constructor(clock: Clock, bandwidth: BandwidthLimit) {
    super();
    this.clock = clock;
    this.bandwidth = bandwidth;
    this.started_ms = clock.monotonic();
  }

  override _transform(chunk: Buffer, _encoding: string, done: () => void): void {
    const { perSecond_bytes, after_bytes } = this.bandwidth;
    let rest = chunk;
    const send = () => {
      while (rest.length > 0) {
        const free_bytes = after_bytes - this.sent_bytes;
        const due_ms = this.started_ms + (Math.max(0, -free_bytes) / perSecond_bytes) * 1000;
        const wait_ms = due_ms - this.clock.monotonic();
        if (wait_ms > 0) {
          this.timer = this.clock.setTimeout(send, wait_ms);
          return;
        }
        // Sends a chunk every 100 ms for a smooth rate.
        const slice = rest.subarray(0, free_bytes > 0 ? free_bytes : Math.ceil(perSecond_bytes / 10));
        this.sent_bytes += slice.length;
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
