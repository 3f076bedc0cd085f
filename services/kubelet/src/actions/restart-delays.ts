import { existsSync, readFileSync, watch } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import { KeyedBackoff } from "./backoff.ts";
import { HOLD_PREFIX, isHeld } from "./container-holds.ts";

/** Holds the Unix time in milliseconds until which containers start again at once. */
const FILE = "restart-at-once";

/**
 * The delays before containers are started again. Experiments kill the same component many times, and five minutes of back-off
 * would follow. So a file in the kubelet's root directory can suspend the delays for a while. Restarts during that time don't count.
 */
export class RestartDelays extends KeyedBackoff {
  private readonly clock: Clock;
  private readonly directory: string;

  constructor(clock: Clock, directory: string, max_ms: number) {
    super(undefined, max_ms);
    this.clock = clock;
    this.directory = directory;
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
    return isHeld(this.directory, podUid, container, this.clock.now());
  }

  /** Calls `changed` when the delays are suspended or a fault has released containers, because containers may be waiting. */
  follow(changed: () => void, signal: AbortSignal): void {
    try {
      watch(this.directory, { signal, persistent: false }, (_, name) => {
        if (name === FILE || (name?.startsWith(HOLD_PREFIX) && !existsSync(join(this.directory, name)))) changed();
      }).on("error", () => {});
    } catch {
      // Without the notice, waiting containers start at the end of their back-off.
    }
  }

  private areSuspended(): boolean {
    try {
      return this.clock.now() < Number(readFileSync(join(this.directory, FILE), "utf8"));
    } catch {
      return false; // usually there is no such file, and the normal backoff is the safe choice in any case
    }
  }
}
