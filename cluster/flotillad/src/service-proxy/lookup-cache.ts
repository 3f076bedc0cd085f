import { type Clock, withTimeout } from "@flotilla/base";

/** How long a result is cached. */
const TTL_MS = 1000;
/** Timeouts for the API: shorter if there is a stale result to fall back to. */
const TIMEOUT_MS = 5000;
const REFRESH_TIMEOUT_MS = 300;
const KEYS_MAX = 500;

/**
 * Caches API lookups, and serves stale results on errors. A page with many assets then costs one request, and what was opened before stays
 * reachable while the API is down.
 */
export class LookupCache {
  private readonly clock: Clock;
  private readonly known = new Map<string, { asked_ms: number; answer: Promise<unknown> }>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** @param isFinal whether an error from `load` is authoritative (such as NotFound), so that the stale result must not be used */
  get<T>(key: string, load: (signal: AbortSignal) => Promise<T>, isFinal: (error: unknown) => boolean = () => false): Promise<T> {
    const now_ms = this.clock.monotonic();
    const before = this.known.get(key);
    // A key always maps to the same lookup, and so to the same type.
    if (before && now_ms - before.asked_ms < TTL_MS) return before.answer as Promise<T>;
    const result = withTimeout(this.clock, before ? REFRESH_TIMEOUT_MS : TIMEOUT_MS, load).catch((error) => {
      if (before && !isFinal(error)) return before.answer as Promise<T>;
      if (this.known.get(key)?.answer === result) this.known.delete(key);
      throw error;
    });
    this.known.delete(key); // so that the oldest keys come first
    this.known.set(key, { asked_ms: now_ms, answer: result });
    if (this.known.size > KEYS_MAX) this.known.delete(this.known.keys().next().value!);
    return result;
  }
}
