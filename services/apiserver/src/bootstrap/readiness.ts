import { apiError } from "@flotilla/api";
import { type Clock, raceTimeout } from "@flotilla/base";
import type { Call } from "../request/call.ts";

/** How long a request waits for the server to become ready before it gets a 503. */
const WAIT_MS = 2_000;
const HEALTH_PATH = /^\/(healthz|livez|readyz)(\/|$)/;

/**
 * Blocks requests until the caches are synced and the default roles exist. Before that, the server
 * would wrongly return Forbidden, and components would give up.
 */
export class Readiness {
  private readonly clock: Clock;
  private waiting: (() => void)[] = [];
  private open = false;
  /**
   * Whether the server is shutting down. It still serves requests, but load balancers should route
   * them elsewhere.
   */
  shuttingDown = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get ready(): boolean {
    return this.open;
  }

  markReady(): void {
    this.open = true;
    for (const resolve of this.waiting) resolve();
    this.waiting = [];
  }

  /**
   * Waits until the server is ready. Health checks don't wait.
   * @throws ApiError ServiceUnavailable with Retry-After if that takes too long.
   */
  async admit(call: Call): Promise<void> {
    if (this.open || HEALTH_PATH.test(call.info.path)) return;
    await raceTimeout(
      this.clock,
      WAIT_MS,
      new Promise<void>((resolve) => this.waiting.push(resolve)),
    );
    if (!this.open) {
      throw apiError("ServiceUnavailable", "the server is starting: waiting for etcd", {
        retryAfterSeconds: 1,
      });
    }
  }
}
