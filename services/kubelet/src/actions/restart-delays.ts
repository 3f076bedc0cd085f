import type { Clock } from "@flotilla/base";
import { KeyedBackoff } from "./backoff.ts";

/** Overrides of the restart behavior, set by injected faults and experiments. */
export interface RestartFaults {
  /** Whether containers restart without backoff at this Unix time. */
  suspendsBackoff(now_ms: number): boolean;
  /** Whether a fault keeps this container stopped. */
  holds(podUid: string, container: string, now_ms: number): boolean;
  /** Calls `changed` when the backoff is suspended or containers are released. */
  watch(changed: () => void, signal: AbortSignal): void;
}

/**
 * The container restart backoff. Experiments kill the same component many times, which would lead to five minutes of backoff, so they can
 * suspend it temporarily. Restarts during that time don't count.
 */
export class RestartDelays extends KeyedBackoff {
  private readonly clock: Clock;
  private readonly faults: RestartFaults;

  constructor(clock: Clock, faults: RestartFaults, max_ms: number) {
    super(undefined, max_ms);
    this.clock = clock;
    this.faults = faults;
  }

  override remaining_ms(key: string, event_ms: number, now_ms: number): number {
    const left_ms = super.remaining_ms(key, event_ms, now_ms);
    return left_ms > 0 && this.areSuspended() ? 0 : left_ms;
  }

  override next(key: string, event_ms: number): void {
    if (!this.areSuspended()) super.next(key, event_ms);
  }

  /** Whether a fault keeps this container stopped. */
  isHeld(podUid: string, container: string): boolean {
    return this.faults.holds(podUid, container, this.clock.now());
  }

  /** Calls `changed` when the delays are suspended or a fault has released containers, because containers may be waiting. */
  watchFaults(changed: () => void, signal: AbortSignal): void {
    this.faults.watch(changed, signal);
  }

  private areSuspended(): boolean {
    return this.faults.suspendsBackoff(this.clock.now());
  }
}
