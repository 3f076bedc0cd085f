import type { KubeObject } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import { startAging, type TokenSource } from "../credentials.ts";

/** The response to a TokenRequest. */
export interface IssuedToken extends KubeObject {
  status: { token: string; expirationTimestamp: string };
}

/**
 * As with upstream, a token is replaced after 80 percent of its lifetime, but after one day at the
 * latest.
 */
const REFRESH_FRACTION = 0.8;
const MAX_REFRESH_MS = 24 * 3_600_000;

interface Issued {
  text: string;
  /** How long the token was valid when it arrived. */
  lifetimeMs: number;
  ageMs: () => number;
}

/** A service account token that is requested on first use and refreshed before it expires. */
export class RenewedToken implements TokenSource {
  private readonly clock: Clock;
  private readonly request: () => Promise<IssuedToken>;
  private token: Issued | undefined;
  /** The in-flight request, shared by concurrent callers. */
  private renewal: Promise<string> | undefined;

  constructor(clock: Clock, request: () => Promise<IssuedToken>) {
    this.clock = clock;
    this.request = request;
  }

  current(): string | Promise<string> {
    const { token } = this;
    if (token && token.ageMs() < Math.min(token.lifetimeMs * REFRESH_FRACTION, MAX_REFRESH_MS)) {
      return token.text;
    }
    this.renewal ??= this.renew().finally(() => {
      this.renewal = undefined;
    });
    return this.renewal;
  }

  invalidate(): void {
    this.token = undefined;
  }

  private async renew(): Promise<string> {
    const { clock } = this;
    try {
      const { status } = await this.request();
      const lifetimeMs = Date.parse(status.expirationTimestamp) - clock.now();
      this.token = { text: status.token, lifetimeMs, ageMs: startAging(clock) };
    } catch (error) {
      // If the refresh fails, the old token is used until it expires.
      if (!this.token || this.token.ageMs() >= this.token.lifetimeMs) throw error;
    }
    return this.token.text;
  }
}
