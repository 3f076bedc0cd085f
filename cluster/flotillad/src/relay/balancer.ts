import type { Socket } from "node:net";
import { type Clock, errorMessage, type Logger, sleep } from "@flotilla/base";
import type { ApiServer } from "./backends.ts";
import type { BalancerSettings } from "./health.ts";
import { dial, splice } from "./splice.ts";

const DIAL_TIMEOUT_MS = 1000;
/**
 * How long to keep retrying while no API server accepts the connection, for example because all of
 * them are restarting.
 */
const CONNECT_DEADLINE_MS = 3000;
const RETRY_INTERVAL_MS = 100;
/**
 * The delay before another attempt to connect to the same server. Without redispatch, HAProxy
 * retries the same server three times, one second apart.
 */
const TURNAROUND_MS = 1000;
/**
 * After an outage of this length, no restart explains it, and clients are disconnected at once.
 * kubectl retries each request ten times, so it would otherwise hang for minutes.
 */
const LONG_OUTAGE_MS = 30_000;

export interface Frontend extends Pick<BalancerSettings, "redispatch" | "shutdownSessions"> {
  /** The port of the API servers to connect to, if it isn't the one with the health checks. */
  port?: number;
}

/**
 * One frontend of the layer 4 load balancer for the API servers. It only copies bytes, so TLS is
 * end to end. If no server is up, it uses all of them, so that clients get their error messages.
 */
export class Balancer {
  /** The servers whose last dial has failed, and when a waiting client may next dial them. */
  private readonly nextRetryMs = new Map<ApiServer, number>();
  /**
   * The API's availability. It is "booting" until a backend has accepted a connection. `sinceMs` is
   * when a client first found none that does.
   */
  private api: { state: "booting" | "up" } | { state: "down"; sinceMs: number } = {
    state: "booting",
  };
  private turn = 0;
  private readonly servers: readonly ApiServer[];
  private readonly frontend: Frontend;
  private readonly clock: Clock;
  private readonly log: Logger;

  constructor(servers: readonly ApiServer[], frontend: Frontend, clock: Clock, log: Logger) {
    this.servers = servers;
    this.frontend = frontend;
    this.clock = clock;
    this.log = log;
  }

  async handle(client: Socket): Promise<void> {
    client.on("error", () => client.destroy());
    client.pause();

    const candidates = this.pickCandidates();
    const intervalMs = candidates.length < this.servers.length ? TURNAROUND_MS : RETRY_INTERVAL_MS;
    const deadlineMs = this.clock.monotonic() + CONNECT_DEADLINE_MS;
    for (let isRetry = false; !client.destroyed; isRetry = true) {
      for (const server of candidates) {
        if (isRetry && !this.claimRetry(server)) continue;
        const upstream = await this.tryDial(server);
        if (!upstream) continue;

        this.api = { state: "up" };
        if (client.destroyed) return void upstream.destroy();
        if (this.frontend.shutdownSessions) server.sessions.add(upstream);
        upstream.on("close", () => server.sessions.delete(upstream));
        return splice(client, upstream);
      }

      const nowMs = this.clock.monotonic();
      if (this.api.state === "up" && !isRetry) this.api = { state: "down", sinceMs: nowMs };
      const isLongOutage = this.api.state === "down" && nowMs - this.api.sinceMs > LONG_OUTAGE_MS;
      if (nowMs >= deadlineMs || isLongOutage) return void client.destroy();
      await sleep(this.clock, intervalMs);
    }
  }

  /** Returns the servers that a new connection may try, in order. They take turns. */
  private pickCandidates(): ApiServer[] {
    const { redispatch } = this.frontend;
    const up = this.servers.filter(({ health }) =>
      redispatch ? health.isPassing : health.state === "up",
    );
    const pool = up.length > 0 ? up : this.servers;
    const first = pool[this.turn++ % pool.length]!;

    return redispatch || up.length === 0 ? [...new Set([first, ...up, ...this.servers])] : [first];
  }

  /**
   * Returns whether the caller may dial a server now, and if so takes this interval's attempt.
   * While a cluster boots, a dozen clients wait. One attempt per interval tells all of them whether
   * a backend is still down.
   */
  private claimRetry(server: ApiServer): boolean {
    const dueMs = this.nextRetryMs.get(server);
    if (dueMs === undefined) return true;
    const nowMs = this.clock.monotonic();
    if (nowMs < dueMs) return false;
    this.nextRetryMs.set(server, nowMs + RETRY_INTERVAL_MS);
    return true;
  }

  private async tryDial(server: ApiServer): Promise<Socket | undefined> {
    const { host } = server;
    const { port = server.port } = this.frontend;
    try {
      const upstream = await dial(this.clock, host, port, DIAL_TIMEOUT_MS);
      this.nextRetryMs.delete(server);
      return upstream;
    } catch (error) {
      if (!this.nextRetryMs.has(server)) this.nextRetryMs.set(server, 0);
      this.log.debug("could not connect", { host, port, error: errorMessage(error) });
      return undefined;
    }
  }
}
