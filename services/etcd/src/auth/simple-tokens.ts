import type { Clock, Random } from "@flotilla/base";
import type { TokenSink } from "./commands.ts";
import type { AuthInfo } from "./types.ts";

const LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const PREFIX_LETTERS = 16;
/**
 * If there are more tokens than this, the least recently used ones are dropped, and their clients
 * have to authenticate again.
 */
const MAX_TOKENS = 100_000;

/**
 * etcd's `simple` tokens: random strings that identify a user. Every member learns them from the
 * log. A token expires `ttlSeconds` after its last use.
 */
export class SimpleTokens implements TokenSink {
  private readonly tokens = new Map<string, { user: string; expiresMs: number }>();
  private readonly clock: Clock;
  private readonly ttlMs: number;

  constructor(clock: Clock, ttlSeconds: number) {
    this.clock = clock;
    this.ttlMs = ttlSeconds * 1000;
  }

  assign(token: string, user: string): void {
    this.prune();
    this.tokens.set(token, { user, expiresMs: this.clock.monotonic() + this.ttlMs });
  }

  invalidateUser(user: string): void {
    for (const [token, t] of this.tokens) if (t.user === user) this.tokens.delete(token);
  }

  clear(): void {
    this.tokens.clear();
  }

  /**
   * Returns the user of this token and renews its lifetime, or returns undefined if the token is
   * unknown or has expired.
   */
  verify(token: string, revision: number): AuthInfo | undefined {
    const found = this.tokens.get(token);
    const now = this.clock.monotonic();
    if (!found || found.expiresMs <= now) return undefined;
    // Moves the token to the end of the map, which is sorted by last use.
    this.tokens.delete(token);
    this.tokens.set(token, { user: found.user, expiresMs: now + this.ttlMs });
    return { user: found.user, revision };
  }

  private prune(): void {
    const now = this.clock.monotonic();
    for (const [token, t] of this.tokens) {
      if (t.expiresMs > now && this.tokens.size < MAX_TOKENS) return;
      this.tokens.delete(token);
    }
  }
}

/** Returns the random part of a token, which makes it impossible to guess. */
export function tokenPrefix(random: Random): string {
  let out = "";
  while (out.length < PREFIX_LETTERS) {
    // Skips the highest byte values, so that every letter is equally likely.
    for (const byte of random.bytes(PREFIX_LETTERS)) {
      if (byte < LETTERS.length * 4) out += LETTERS[byte % LETTERS.length];
    }
  }
  return out.slice(0, PREFIX_LETTERS);
}

/** Returns the log index that the token contains, or NaN if it contains none. */
export const tokenIndex = (token: string) =>
  Number(/^[a-zA-Z]+\.(\d+)$/.exec(token)?.[1] ?? Number.NaN);
