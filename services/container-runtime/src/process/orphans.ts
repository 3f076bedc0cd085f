import type { Clock, Timer } from "@flotilla/base";

const POLL_INTERVAL_MS = 1_000;

/**
 * Detects the exit of processes that a previous runtime instance has started. The kernel only
 * reports exits to the parent, so these are polled once a second.
 */
export class Orphans {
  private readonly clock: Clock;
  private readonly checks = new Set<() => boolean>();
  private timer: Timer | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Polls a process until it has exited.
   * @param exited returns whether the process has exited. It isn't called again after that
   */
  watch(exited: () => boolean): void {
    this.checks.add(exited);
    this.timer ??= this.clock.setTimeout(() => this.check(), POLL_INTERVAL_MS);
  }

  close(): void {
    this.checks.clear();
    this.timer?.cancel();
  }

  private check(): void {
    for (const exited of this.checks) if (exited()) this.checks.delete(exited);
    this.timer =
      this.checks.size > 0
        ? this.clock.setTimeout(() => this.check(), POLL_INTERVAL_MS)
        : undefined;
  }
}
