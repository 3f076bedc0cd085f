import { type Clock, deleteOldest } from "@flotilla/base";
import type { RateLimit } from "../routing/route.ts";
import { isWithin } from "./networks.ts";

/** Maximum number of tracked clients. The least recently seen one is evicted. */
const MAX_CLIENTS = 20_000;

interface ClientState {
  /** Requests in excess of the rate (a leaky bucket). */
  excess: number;
  atMs: number;
}

/** Limits each client's request rate, like nginx's `limit_req` with `nodelay`. */
export class RateLimits {
  private readonly clock: Clock;
  private readonly records = new Map<string, ClientState>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Returns whether a client may send another request. Rejected requests don't count.
   * @param owner the object that defines the limit
   */
  allows({ perSecond, burst, exempt }: RateLimit, owner: string, client: string): boolean {
    if (exempt && isWithin(exempt, client)) return true;
    const key = `${owner} ${perSecond} ${client}`;
    const nowMs = this.clock.monotonic();
    const before = this.records.get(key);
    const excess = before
      ? Math.max(0, before.excess - (perSecond * (nowMs - before.atMs)) / 1000 + 1)
      : 0;
    if (excess > burst) return false;
    this.records.delete(key);
    this.records.set(key, { excess, atMs: nowMs });
    if (this.records.size > MAX_CLIENTS) deleteOldest(this.records);
    return true;
  }
}
