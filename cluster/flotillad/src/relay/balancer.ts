import type { Socket } from "node:net";
import { type Clock, errorMessage, type Logger, sleep } from "@flotilla/base";
import type { Backends } from "./backends.ts";
import { dial, splice } from "./splice.ts";

const DIAL_TIMEOUT_MS = 1000;
/**
 * How long to keep retrying while no API server accepts the connection, for example because all of
 * them are restarting.
 */
const CONNECT_DEADLINE_MS = 3000;
const RETRY_INTERVAL_MS = 100;
/**
 * After an outage of this length, no restart explains it, and clients are disconnected at once.
 * kubectl retries each request ten times, so it would otherwise hang for minutes.
 */
const LONG_OUTAGE_MS = 30_000;
/**
 * The API counts as in use for this time after the last request, because more requests are likely
 * to follow.
 */
const IN_USE_MS = 10_000;
/**
 * Below this total rate, clients are only sending keepalives and lease renewals. No user waits for
 * those, so they don't count as requests.
 */
const IDLE_BYTES_PER_SECOND = 3_000;
const SAMPLE_INTERVAL_MS = 1_000;

/**
 * A layer 4 load balancer for the API servers. It only copies bytes, so TLS is end to end.
 *
 * Owns the open connections to each backend, so that they can be closed when it becomes
 * unresponsive.
 */
export class Balancer {
  private readonly open: Set<Socket>[];
  /** When a client last connected, or a sample last showed request traffic. */
  private requestedMs = Number.NEGATIVE_INFINITY;
  /** The backends whose last dial has failed, and when a waiting client may next dial them. */
  private readonly nextRetryMs = new Map<number, number>();
  /**
   * "booting" until a backend has accepted a connection. `sinceMs` is when a client first found
   * none that does.
   */
  private api: { state: "booting" | "up" } | { state: "down"; sinceMs: number } = {
    state: "booting",
  };
  private sentBytes = 0;
  private sampledMs = 0;
  /** Called for the first connection after an idle period. */
  onActive: () => void = () => {};
  private readonly backends: Backends;
  private readonly clock: Clock;
  private readonly log: Logger;

  constructor(backends: Backends, clock: Clock, log: Logger) {
    this.backends = backends;
    this.clock = clock;
    this.log = log;
    this.open = Array.from({ length: backends.size }, () => new Set<Socket>());
  }

  /**
   * The current activity, which determines how soon an unresponsive API server would be noticed:
   * immediately with requests, later with only watches, and never without connections.
   */
  get activity(): "requests" | "watches" | "none" {
    const nowMs = this.clock.monotonic();
    const elapsedMs = nowMs - this.sampledMs;
    if (elapsedMs >= SAMPLE_INTERVAL_MS) {
      let sentBytes = 0;
      for (const sockets of this.open)
        for (const socket of sockets) sentBytes += socket.bytesWritten;
      if ((sentBytes - this.sentBytes) / elapsedMs >= IDLE_BYTES_PER_SECOND / 1000)
        this.requestedMs = nowMs;
      this.sentBytes = sentBytes;
      this.sampledMs = nowMs;
    }
    if (nowMs - this.requestedMs < IN_USE_MS) return "requests";
    return this.open.some((sockets) => sockets.size > 0) ? "watches" : "none";
  }

  async handle(client: Socket): Promise<void> {
    const first = this.activity !== "requests";
    this.requestedMs = this.clock.monotonic();
    if (first) this.onActive();
    client.on("error", () => client.destroy());
    client.pause();
    const deadlineMs = this.clock.monotonic() + CONNECT_DEADLINE_MS;
    for (let isRetry = false; !client.destroyed; isRetry = true) {
      for (const index of this.backends.candidates()) {
        if (isRetry && !this.claimRetry(index)) continue;
        const upstream = await this.tryDial(index);
        if (!upstream) continue;
        this.api = { state: "up" };
        if (client.destroyed) return void upstream.destroy();
        this.open[index]!.add(upstream);
        upstream.on("close", () => this.open[index]!.delete(upstream));
        return splice(client, upstream);
      }
      const nowMs = this.clock.monotonic();
      if (this.api.state === "up" && !isRetry) this.api = { state: "down", sinceMs: nowMs };
      const isLongOutage = this.api.state === "down" && nowMs - this.api.sinceMs > LONG_OUTAGE_MS;
      if (nowMs > deadlineMs || isLongOutage) return void client.destroy();
      await sleep(this.clock, RETRY_INTERVAL_MS);
    }
  }

  /**
   * While a cluster boots, a dozen clients wait. One attempt per interval tells all of them whether
   * a backend is still down.
   */
  private claimRetry(index: number): boolean {
    const dueMs = this.nextRetryMs.get(index);
    if (dueMs === undefined) return true;
    const nowMs = this.clock.monotonic();
    if (nowMs < dueMs) return false;
    this.nextRetryMs.set(index, nowMs + RETRY_INTERVAL_MS);
    return true;
  }

  private async tryDial(index: number): Promise<Socket | undefined> {
    const { host, port } = this.backends.get(index);
    try {
      const upstream = await dial(this.clock, host, port, DIAL_TIMEOUT_MS);
      this.nextRetryMs.delete(index);
      return upstream;
    } catch (error) {
      if (!this.nextRetryMs.has(index)) this.nextRetryMs.set(index, 0);
      if (this.backends.report(index, "down"))
        this.log.warn("API server is down", { host, port, error: errorMessage(error) });
      return undefined;
    }
  }

  /** Closes all connections to an unresponsive backend. Their clients reconnect to another one. */
  closeConnections(index: number): void {
    for (const socket of this.open[index]!) socket.destroy();
  }
}
