import type { Clock } from "@flotilla/base";

const ENTRIES_MAX = 10_000;

/** Caches API server responses, each with its own TTL. Concurrent requests with the same key share one call. */
export class ResponseCache<T> {
  private readonly clock: Clock;
  private readonly ttl_ms: (response: T) => number;
  private readonly responses = new Map<string, { response: Promise<T>; until_ms: number }>();

  constructor(clock: Clock, ttl_ms: (response: T) => number) {
    this.clock = clock;
    this.ttl_ms = ttl_ms;
  }

  /** A failed request is not cached, so the next one is sent again. */
  get(key: string, load: () => Promise<T>): Promise<T> {
    const known = this.responses.get(key);
    if (known && known.until_ms > this.clock.monotonic()) return known.response;
    if (this.responses.size >= ENTRIES_MAX) this.responses.clear();
    const entry = { response: load(), until_ms: Number.POSITIVE_INFINITY };
    this.responses.set(key, entry);
    entry.response.then(
      (response) => {
        entry.until_ms = this.clock.monotonic() + this.ttl_ms(response);
      },
      () => this.responses.delete(key),
    );
    return entry.response;
  }
}
