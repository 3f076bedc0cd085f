import { type Clock, type Logger, untilAborted } from "@flotilla/base";
import type { InformerSync } from "./informer.ts";

/** Any working server can list these kinds within this time. controller-runtime's CacheSyncTimeout is the same. */
const LIMIT_MS = 2 * 60_000;

/**
 * Waits for the first lists of informers. If a server doesn't have a kind or forbids listing it, the wait would never end, so
 * after a time limit the log and the health check report an error.
 */
export class FirstLists {
  private readonly ports: { clock: Clock; log: Logger };
  private readonly informers: readonly InformerSync[];
  /** Monotonic time at which the wait began. */
  private since_ms = Number.POSITIVE_INFINITY;

  constructor(ports: { clock: Clock; log: Logger }, informers: readonly InformerSync[]) {
    this.ports = ports;
    this.informers = informers;
  }

  /** Resolves when all lists have arrived or `signal` has aborted. */
  async wait(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.ports;
    this.since_ms = clock.monotonic();
    const limit = clock.setTimeout(() => log.error("caches are not filled", { why: this.fault() }), LIMIT_MS);
    await Promise.race([Promise.all(this.informers.map((informer) => informer.synced())), untilAborted(signal)]);
    limit.cancel();
  }

  /** Returns which lists are missing if the time limit has passed, otherwise undefined. */
  fault(): string | undefined {
    const waited_ms = this.ports.clock.monotonic() - this.since_ms;
    if (waited_ms < LIMIT_MS) return undefined;
    const missing = this.informers.filter((informer) => !informer.hasSynced()).map(({ type }) => type.resource);
    return missing.length === 0 ? undefined : `no list of ${missing.join(", ")} for ${Math.round(waited_ms / 1000)} s`;
  }
}
