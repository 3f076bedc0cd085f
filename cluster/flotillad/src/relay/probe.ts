import { Agent, request } from "node:https";
import type { Clock, Logger, Timer } from "@flotilla/base";
import type { Backends } from "./backends.ts";
import type { Balancer } from "./balancer.ts";

/**
 * How often a ready API server is asked. An open watch is not urgent, and flotillad always has one. The first connection after a
 * quiet time asks at once.
 */
const PERIOD_MS = { requests: 300, watches: 2000, none: 5000 };
/** How long an API server may leave /readyz unanswered. Garbage collection or a busy moment must not count as a failure. */
const SILENCE_MS = 2500;

type Answer = "ready" | "unready" | "broken" | "gone" | "silent";
/** With these errors, nobody listens there any more. */
const GONE = ["ECONNREFUSED", "EHOSTUNREACH", "ENETUNREACH"];

/**
 * Asks one API server for /readyz at regular intervals. If it stays silent too long while another one is ready, or if it is gone, the
 * connections to it are closed. On a busy machine, the only API server may be silent for a while, and then its clients have to wait.
 */
export class Probe {
  private readonly agent = new Agent({ keepAlive: true, maxSockets: 1, rejectUnauthorized: false });
  private timer: Timer | undefined;
  private stopped = false;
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

  /** Asks now instead of at the next regular time. */
  hurry(): void {
    if (!this.timer) return; // it is asking already
    this.timer.cancel();
    this.start();
  }

  start(): void {
    this.timer = undefined;
    void this.ask().then((health) => {
      if (this.stopped) return;
      const { host, port } = this.backends.get(this.index);
      if (health === "gone" || (health === "silent" && this.backends.hasReadyBeside(this.index))) this.balancer.cut(this.index);
      if (this.backends.report(this.index, health === "ready" ? "ready" : "down")) {
        this.log.info("API server changed its health", { host, port, health });
      }
      const period_ms = PERIOD_MS[health === "ready" ? this.balancer.use : "requests"];
      this.timer = this.clock.setTimeout(() => this.start(), period_ms);
    });
  }

  private ask(): Promise<Answer> {
    const { host, port } = this.backends.get(this.index);
    return new Promise((resolve) => {
      const req = request({ host, port, path: "/readyz", agent: this.agent }, (response) => {
        response.resume();
        response.on("end", () => done(response.statusCode === 200 ? "ready" : "unready"));
        response.on("error", () => done("broken"));
      });
      const timer = this.clock.setTimeout(() => {
        done("silent");
        req.destroy();
      }, SILENCE_MS);
      const done = (health: Answer) => {
        timer.cancel();
        resolve(health);
      };
      req.on("error", ({ code = "" }: NodeJS.ErrnoException) => done(GONE.includes(code) ? "gone" : "broken"));
      req.end();
    });
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
    this.agent.destroy();
  }
}
