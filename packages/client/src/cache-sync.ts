import { type Clock, type Logger, untilAborted } from "@flotilla/base";
import type { InformerSync } from "./informer.ts";

/**
 * Any healthy server can serve the initial lists within this time. Same as controller-runtime's
 * CacheSyncTimeout.
 */
const CACHE_SYNC_TIMEOUT_MS = 2 * 60_000;

/**
 * Waits for informer caches to sync, like client-go's WaitForCacheSync. If the server doesn't serve
 * a kind or forbids listing it, the wait blocks forever, so after a timeout the log and the health
 * check report an error.
 */
export class CacheSyncWaiter {
  private readonly deps: { clock: Clock; log: Logger };
  private readonly informers: readonly InformerSync[];
  /** Monotonic time at which the wait began. */
  private sinceMs = Number.POSITIVE_INFINITY;

  constructor(deps: { clock: Clock; log: Logger }, informers: readonly InformerSync[]) {
    this.deps = deps;
    this.informers = informers;
  }

  /** Resolves when all caches have synced or `signal` has aborted. */
  async wait(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.deps;
    this.sinceMs = clock.monotonic();
    const timer = clock.setTimeout(
      () => log.error("timed out waiting for caches to sync", { why: this.fault() }),
      CACHE_SYNC_TIMEOUT_MS,
    );
    await Promise.race([
      Promise.all(this.informers.map((informer) => informer.synced())),
      untilAborted(signal),
    ]);
    timer.cancel();
  }

  /** Returns which caches haven't synced if the timeout has passed, otherwise undefined. */
  fault(): string | undefined {
    const waitedMs = this.deps.clock.monotonic() - this.sinceMs;
    if (waitedMs < CACHE_SYNC_TIMEOUT_MS) return undefined;
    const missing = this.informers
      .filter((informer) => !informer.hasSynced())
      .map(({ type }) => type.resource);
    return missing.length === 0
      ? undefined
      : `no list of ${missing.join(", ")} for ${Math.round(waitedMs / 1000)} s`;
  }
}
