import type { Clock } from "@flotilla/base";
import { KeyedBackoff } from "./backoff.ts";

/** Overrides of the restart behavior, set by injected faults and experiments. */
export interface RestartFaults {
  /** Returns whether containers restart without backoff at this Unix time. */
  suspendsBackoff(nowMs: number): boolean;
  /** Returns whether a fault keeps this container stopped. */
  holds(podUid: string, container: string, nowMs: number): boolean;
  /** Calls `changed` when the backoff is suspended or containers are released. */
  watch(changed: () => void, signal: AbortSignal): void;
}

/**
 * The container restart backoff. Experiments kill the same component many times, which would lead
 * to five minutes of backoff, so they can suspend it temporarily. Restarts during that time don't
 * count.
 */
export class RestartDelays extends KeyedBackoff {
  private readonly clock: Clock;
  private readonly faults: RestartFaults;

  constructor(clock: Clock, faults: RestartFaults, maxMs: number) {
    super(undefined, maxMs);
    this.clock = clock;
    this.faults = faults;
  }

  override remainingMs(key: string, eventMs: number, nowMs: number): number {
    const leftMs = super.remainingMs(key, eventMs, nowMs);
    return leftMs > 0 && this.areSuspended() ? 0 : leftMs;
  }

  override next(key: string, eventMs: number): void {
    if (!this.areSuspended()) super.next(key, eventMs);
  }

  /** Returns whether a fault keeps this container stopped. */
  isHeld(podUid: string, container: string): boolean {
    return this.faults.holds(podUid, container, this.clock.now());
  }

  /**
   * Calls `changed` when the delays are suspended or a fault has released containers, because
   * containers may be waiting.
   */
  watchFaults(changed: () => void, signal: AbortSignal): void {
    this.faults.watch(changed, signal);
  }

  private areSuspended(): boolean {
    return this.faults.suspendsBackoff(this.clock.now());
  }
}
