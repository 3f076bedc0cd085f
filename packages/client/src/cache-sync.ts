import { type Clock, type Logger, untilAborted } from "@flotilla/base";
import type { InformerSync } from "./informer.ts";

/**
 * Any healthy server can serve the initial lists within this time. Same as controller-runtime's
 * CacheSyncTimeout.
 */
const CACHE_SYNC_TIMEOUT_MS = 2 * 60_000;

/**
 * Resolves when all caches have synced or `signal` has aborted, like client-go's WaitForCacheSync.
 * If the server doesn't serve a kind or forbids listing it, that is never, and only the log says so.
 */
export async function waitForCacheSync(
  { clock, log }: { clock: Clock; log: Logger },
  informers: readonly InformerSync[],
  signal: AbortSignal,
): Promise<void> {
  const timer = clock.setTimeout(() => {
    const missing = informers.filter((informer) => !informer.hasSynced());
    log.error("timed out waiting for caches to sync", {
      resources: missing.map(({ type }) => type.resource),
    });
  }, CACHE_SYNC_TIMEOUT_MS);

  await Promise.race([
    Promise.all(informers.map((informer) => informer.synced())),
    untilAborted(signal),
  ]);
  timer.cancel();
}
