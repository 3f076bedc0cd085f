import type { Clock } from "@flotilla/base";

const MAX_ENTRIES = 10_000;

/**
 * Caches API server responses, each with its own TTL. Concurrent requests with the same key share
 * one call.
 */
export class ResponseCache<T> {
  private readonly clock: Clock;
  private readonly ttlMs: (response: T) => number;
  private readonly responses = new Map<string, { response: Promise<T>; untilMs: number }>();

  constructor(clock: Clock, ttlMs: (response: T) => number) {
    this.clock = clock;
    this.ttlMs = ttlMs;
  }

  /**
   * Returns the cached response for a key, or calls `load` and caches its result. A failed request
   * is not cached, so the next one is sent again.
   */
  get(key: string, load: () => Promise<T>): Promise<T> {
    const known = this.responses.get(key);
    if (known && known.untilMs > this.clock.monotonic()) return known.response;
    if (this.responses.size >= MAX_ENTRIES) this.responses.clear();
    const entry = { response: load(), untilMs: Number.POSITIVE_INFINITY };
    this.responses.set(key, entry);
    entry.response.then(
      (response) => {
        entry.untilMs = this.clock.monotonic() + this.ttlMs(response);
      },
      () => this.responses.delete(key),
    );
    return entry.response;
  }
}
