import { type Clock, deleteOldest, withTimeout } from "@flotilla/base";

/** How long a result is cached. */
const TTL_MS = 1000;
/** Timeouts for the API: shorter if there is a stale result to fall back to. */
const TIMEOUT_MS = 5000;
const REFRESH_TIMEOUT_MS = 300;
const MAX_KEYS = 500;

/**
 * Caches API lookups, and serves stale results on errors. A page with many assets then costs one
 * request, and what was opened before stays reachable while the API is down.
 */
export class LookupCache {
  private readonly clock: Clock;
  private readonly entries = new Map<string, { loadedMs: number; result: Promise<unknown> }>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Returns the cached result for a key, or loads it.
   * @param isFinal whether an error from `load` is authoritative (such as NotFound), so that the
   *   stale result must not be used
   */
  get<T>(
    key: string,
    load: (signal: AbortSignal) => Promise<T>,
    isFinal: (error: unknown) => boolean = () => false,
  ): Promise<T> {
    const nowMs = this.clock.monotonic();
    const before = this.entries.get(key);
    // A key always maps to the same lookup, and so to the same type.
    if (before && nowMs - before.loadedMs < TTL_MS) return before.result as Promise<T>;
    const result = withTimeout(this.clock, before ? REFRESH_TIMEOUT_MS : TIMEOUT_MS, load).catch(
      (error) => {
        if (before && !isFinal(error)) return before.result as Promise<T>;
        if (this.entries.get(key)?.result === result) this.entries.delete(key);
        throw error;
      },
    );
    this.entries.delete(key); // so that the oldest keys come first
    this.entries.set(key, { loadedMs: nowMs, result });
    if (this.entries.size > MAX_KEYS) deleteOldest(this.entries);
    return result;
  }
}
