import { Agent, request } from "node:https";
import { createSecureContext } from "node:tls";
import type { Clock, Logger, Timer } from "@flotilla/base";
import type { ApiServer } from "./backends.ts";
import type { BalancerSettings } from "./health.ts";

/** The interval of checks until an API server is ready for the first time. */
const STARTUP_INTERVAL_MS = 300;
/**
 * How long an API server may be without etcd. This is HAProxy's default of three failed checks, two
 * seconds apart.
 */
const MAX_WITHOUT_ETCD_MS = 6000;

type ProbeResult = "ready" | "unready" | "no etcd" | "broken" | "unreachable" | "timeout";
/** These errors mean that nothing is listening at the address. */
const UNREACHABLE_CODES = ["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH"];

/**
 * Probes one API server's /readyz periodically. Its `sessions` are closed if it is unreachable, or
 * if it times out or stays without etcd while another one is ready. Its watches would be stale. On
 * a loaded host the only API server may be slow for a while, and its clients then have to wait.
 */
export class Probe {
  /**
   * The HTTPS agent of the checks. Without a shared TLS context, each attempt to connect would
   * create one, with the host's CAs.
   */
  private readonly agent = new Agent({
    keepAlive: true,
    maxSockets: 1,
    rejectUnauthorized: false,
    secureContext: createSecureContext({ ca: [] }),
  });
  private timer: Timer | undefined;
  private stopped = false;
  private withoutEtcdSinceMs: number | undefined;
  private readonly server: ApiServer;
  private readonly servers: readonly ApiServer[];
  private readonly settings: BalancerSettings;
  private readonly clock: Clock;
  private readonly log: Logger;

  constructor(
    server: ApiServer,
    servers: readonly ApiServer[],
    settings: BalancerSettings,
    deps: { clock: Clock; log: Logger },
  ) {
    this.server = server;
    this.servers = servers;
    this.settings = settings;
    this.clock = deps.clock;
    this.log = deps.log;
  }

  start(): void {
    void this.probe().then((result) => {
      if (this.stopped) return;

      const { host, port, health, sessions } = this.server;
      if (health.record(result === "ready")) {
        this.log.info("API server health changed", { host, port, health: result });
      }

      const nowMs = this.clock.monotonic();
      this.withoutEtcdSinceMs =
        result === "no etcd" ? (this.withoutEtcdSinceMs ?? nowMs) : undefined;
      const isStuck =
        result === "timeout" || nowMs - (this.withoutEtcdSinceMs ?? nowMs) >= MAX_WITHOUT_ETCD_MS;

      const hasOtherReady = this.servers.some((other) => other.health.isPassing);
      if (result === "unreachable" || (isStuck && hasOtherReady)) {
        for (const session of sessions) session.destroy();
      }

      const periodMs = health.state === "new" ? STARTUP_INTERVAL_MS : this.settings.interMs;
      this.timer = this.clock.setTimeout(() => this.start(), periodMs);
    });
  }

  private probe(): Promise<ProbeResult> {
    const { host, port } = this.server;
    // /readyz reads from etcd twice, and a server that is merely slow must keep its sessions.
    const path = this.settings.shutdownSessions ? "/readyz?exclude=etcd" : "/readyz";
    return new Promise((resolve) => {
      const req = request({ host, port, path, agent: this.agent }, (response) => {
        let failure: ProbeResult = "unready";
        response.on("data", (chunk: Buffer) => {
          if (chunk.includes("[-]etcd")) failure = "no etcd";
        });
        response.on("end", () => done(response.statusCode === 200 ? "ready" : failure));
        response.on("error", () => done("broken"));
      });
      const timer = this.clock.setTimeout(() => {
        done("timeout");
        req.destroy();
      }, this.settings.checkTimeoutMs);
      const done = (health: ProbeResult) => {
        timer.cancel();
        resolve(health);
      };
      req.on("error", ({ code = "" }: NodeJS.ErrnoException) =>
        done(UNREACHABLE_CODES.includes(code) ? "unreachable" : "broken"),
      );
      req.end();
    });
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
    this.agent.destroy();
  }
}
