import { Agent, request } from "node:https";
import { createSecureContext } from "node:tls";
import type { Clock, Logger, Timer } from "@flotilla/base";
import type { Backends } from "./backends.ts";
import type { Balancer } from "./balancer.ts";

/**
 * Probe interval for a ready API server, by activity. Watches aren't urgent, and flotillad always
 * has one open. The first connection after an idle period triggers a probe immediately.
 */
const PERIOD_MS = { requests: 300, watches: 2000, none: 5000 };
/** Timeout for /readyz. A GC pause or a load spike must not count as a failure. */
const PROBE_TIMEOUT_MS = 2500;
/** HAProxy's default of three failed checks, two seconds apart. */
const MAX_WITHOUT_ETCD_MS = 6000;

type ProbeResult = "ready" | "unready" | "no etcd" | "broken" | "unreachable" | "timeout";
/** These errors mean that nothing is listening at the address. */
const UNREACHABLE_CODES = ["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH"];

/**
 * Probes one API server's /readyz periodically. Its connections are closed if it is unreachable, or
 * if it times out or stays without etcd while another one is ready. Its watches would be stale. On
 * a loaded host the only API server may be slow for a while, and its clients then have to wait.
 */
export class Probe {
  /** Without a context, each attempt to connect would create one, with the host's CAs. */
  private readonly agent = new Agent({
    keepAlive: true,
    maxSockets: 1,
    rejectUnauthorized: false,
    secureContext: createSecureContext({ ca: [] }),
  });
  private timer: Timer | undefined;
  private stopped = false;
  private withoutEtcdSinceMs: number | undefined;
  private readonly index: number;
  private readonly backends: Backends;
  private readonly balancer: Balancer;
  private readonly clock: Clock;
  private readonly log: Logger;

  constructor(index: number, backends: Backends, balancer: Balancer, clock: Clock, log: Logger) {
    this.index = index;
    this.backends = backends;
    this.balancer = balancer;
    this.clock = clock;
    this.log = log;
  }

  /** Probes now instead of at the next interval. */
  probeNow(): void {
    if (!this.timer) return; // a probe is already in flight
    this.timer.cancel();
    this.start();
  }

  start(): void {
    this.timer = undefined;
    void this.probe().then((health) => {
      if (this.stopped) return;
      const { host, port } = this.backends.get(this.index);
      const nowMs = this.clock.monotonic();
      this.withoutEtcdSinceMs =
        health === "no etcd" ? (this.withoutEtcdSinceMs ?? nowMs) : undefined;
      const isStuck =
        health === "timeout" || nowMs - (this.withoutEtcdSinceMs ?? nowMs) >= MAX_WITHOUT_ETCD_MS;

      if (health === "unreachable" || (isStuck && this.backends.hasOtherReady(this.index)))
        this.balancer.closeConnections(this.index);
      if (this.backends.report(this.index, health === "ready" ? "ready" : "down")) {
        this.log.info("API server health changed", { host, port, health });
      }
      const periodMs = PERIOD_MS[health === "ready" ? this.balancer.activity : "requests"];
      this.timer = this.clock.setTimeout(() => this.start(), periodMs);
    });
  }

  private probe(): Promise<ProbeResult> {
    const { host, port } = this.backends.get(this.index);
    return new Promise((resolve) => {
      const req = request({ host, port, path: "/readyz", agent: this.agent }, (response) => {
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
      }, PROBE_TIMEOUT_MS);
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
