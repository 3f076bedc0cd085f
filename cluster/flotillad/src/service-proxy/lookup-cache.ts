import { type Clock, withTimeout } from "@flotilla/base";

/** Longest time for which an answer is used without asking again. */
const FRESH_MS = 1000;
/** How long to wait for the API: shorter if there is an older answer that can be used instead. */
const PATIENCE_MS = 5000;
const IMPATIENCE_MS = 300;
const KEYS_MAX = 500;

/**
 * Remembers what the API has answered. A page with many files then only costs one question, and what was once opened can still be
 * opened while no API server answers.
 */
export class Recent {
  private readonly clock: Clock;
  private readonly known = new Map<string, { asked_ms: number; answer: Promise<unknown> }>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** @param isFinal whether an error of `ask` is an answer, so that the older one is wrong */
  get<T>(key: string, ask: (signal: AbortSignal) => Promise<T>, isFinal: (error: unknown) => boolean = () => false): Promise<T> {
    const now_ms = this.clock.monotonic();
    const before = this.known.get(key);
    // What belongs to a key always comes from the same question.
    if (before && now_ms - before.asked_ms < FRESH_MS) return before.answer as Promise<T>;
    const answer = withTimeout(this.clock, before ? IMPATIENCE_MS : PATIENCE_MS, ask).catch((error) => {
      if (before && !isFinal(error)) return before.answer as Promise<T>;
      if (this.known.get(key)?.answer === answer) this.known.delete(key);
      throw error;
    });
    this.known.delete(key); // so that the oldest keys come first
    this.known.set(key, { asked_ms: now_ms, answer });
    if (this.known.size > KEYS_MAX) this.known.delete(this.known.keys().next().value!);
    return answer;
  }
}
