import type { Clock, Timer } from "@flotilla/base";
import type { DelayedFrame } from "./emulated-link.ts";

/** A full queue drops packets. This is one second of traffic at 100 Mbit/s. */
const MAX_PACKETS = 10_000;

/** Holds packets until they are due. As with netem, none is sent early. */
export class DelayQueue {
  private readonly clock: Clock;
  private readonly write: (frame: Buffer) => void;
  /** The waiting packets, sorted by due time. */
  private readonly queue: DelayedFrame[] = [];
  private timer: { timer: Timer; atMs: number } | undefined;
  private isOpen = false;

  constructor(clock: Clock, write: (frame: Buffer) => void) {
    this.clock = clock;
    this.write = write;
  }

  /** Queues a packet. Returns false if the queue is full and the packet was dropped. */
  add(delayed: DelayedFrame): boolean {
    const { atMs, frame } = delayed;
    if (this.isOpen || (this.queue.length === 0 && atMs <= this.clock.monotonic())) {
      this.write(frame);
      return true;
    }
    if (this.queue.length >= MAX_PACKETS) return false;
    // Most packets are due after all others, so search from the end.
    const index = this.queue.findLastIndex((queued) => queued.atMs <= atMs) + 1;
    this.queue.splice(index, 0, delayed);
    this.schedule();
    return true;
  }

  /** Flushes the queue, and stops delaying later packets. */
  open(): void {
    this.isOpen = true;
    this.timer?.timer.cancel();
    for (const { frame } of this.queue.splice(0)) this.write(frame);
  }

  private schedule(): void {
    const next = this.queue[0];
    if (!next || (this.timer && this.timer.atMs <= next.atMs)) return;
    this.timer?.timer.cancel();
    const waitMs = Math.max(0, Math.ceil(next.atMs - this.clock.monotonic()));
    this.timer = { atMs: next.atMs, timer: this.clock.setTimeout(() => this.sendDue(), waitMs) };
  }

  private sendDue(): void {
    this.timer = undefined;
    const untilMs = this.clock.monotonic();
    const due = this.queue.findIndex(({ atMs }) => atMs > untilMs);
    for (const { frame } of this.queue.splice(0, due < 0 ? this.queue.length : due)) {
      this.write(frame);
    }
    this.schedule();
  }
}
