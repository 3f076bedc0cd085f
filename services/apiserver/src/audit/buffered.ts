import type { Clock, Timer } from "@flotilla/base";
import { Throttle } from "@flotilla/base";
import type { AuditBackend, Sink } from "./backend.ts";
import type { AuditEvent } from "./event.ts";
import type { ReportLoss } from "./losses.ts";

export interface BatchOptions {
  /** Number of events that can wait. Further events are lost. */
  bufferMax: number;
  batchMax: number;
  /** Time after which a batch is sent although it isn't full. */
  waitMs: number;
  /** Limits the rate of batches. Undefined if they are sent as fast as the sink takes them. */
  throttle: { perSecond: number; burst: number } | undefined;
  /** Number of batches that can be sent at the same time. */
  concurrencyMax: number;
}

/**
 * The batch audit mode: requests enqueue their events without blocking (upstream's
 * plugin/buffered).
 * 1. At most `bufferMax` events are queued, and at most `concurrencyMax` batches are in flight.
 *    Further events are dropped and counted.
 * 2. A full batch is sent immediately, any other after `waitMs`. `close` flushes the rest.
 */
export class BufferedBackend implements AuditBackend {
  private readonly clock: Clock;
  private readonly sink: Sink;
  private readonly options: BatchOptions;
  private readonly lost: ReportLoss;
  private readonly throttle: Throttle | undefined;
  private readonly closing = new AbortController();
  private buffer: AuditEvent[] = [];
  private timer: Timer | undefined;
  /**
   * Whether the oldest event has waited long enough, so that its batch is sent although it isn't
   * full.
   */
  private due = false;
  private pumping: Promise<void> | undefined;
  private readonly sending = new Set<Promise<void>>();

  constructor(clock: Clock, sink: Sink, options: BatchOptions, lost: ReportLoss) {
    this.clock = clock;
    this.sink = sink;
    this.options = options;
    this.lost = lost;
    this.throttle = options.throttle && new Throttle(clock, options.throttle);
  }

  record(event: AuditEvent): Promise<boolean> {
    const full = this.buffer.length >= this.options.bufferMax;
    if (full || this.closing.signal.aborted) {
      this.lost(
        "buffered",
        1,
        new Error(full ? "audit buffer queue blocked" : "audit backend shut down"),
      );
      return Promise.resolve(true);
    }
    this.buffer.push(event);
    this.wake();
    return Promise.resolve(true);
  }

  async close(): Promise<void> {
    this.due = true;
    this.closing.abort();
    this.timer?.cancel();
    this.wake();
    await this.pumping;
    const sent = Promise.all(this.sending);
    await this.sink.close();
    await sent;
  }

  private get ready(): boolean {
    return this.buffer.length >= this.options.batchMax || (this.due && this.buffer.length > 0);
  }

  private wake(): void {
    if (this.pumping) return;
    if (this.ready) {
      this.pumping = this.pump().finally(() => {
        this.pumping = undefined;
        if (this.buffer.length > 0) this.wake();
      });
    } else if (!this.closing.signal.aborted) {
      this.timer ??= this.clock.setTimeout(() => {
        this.timer = undefined;
        this.due = true;
        this.wake();
      }, this.options.waitMs);
    }
  }

  private async pump(): Promise<void> {
    const { batchMax, concurrencyMax } = this.options;
    while (this.ready) {
      await this.throttle?.take(this.closing.signal);
      // While closing, batches don't wait for earlier ones, since closing the sink aborts all
      // writes.
      if (this.sending.size >= concurrencyMax && !this.closing.signal.aborted) {
        await Promise.race(this.sending);
      }
      this.timer?.cancel();
      this.timer = undefined;
      const batch = this.buffer.splice(0, batchMax);
      if (!this.closing.signal.aborted) this.due = false;
      const sent = this.send(batch).finally(() => this.sending.delete(sent));
      this.sending.add(sent);
    }
  }

  private async send(batch: AuditEvent[]): Promise<void> {
    try {
      await this.sink.write(batch);
    } catch (error) {
      this.lost(this.sink.name, batch.length, error as Error);
    }
  }
}
