import { Agent, request } from "node:http";
import type { Clock, Timer } from "@flotilla/base";

/** The time between two checks. It is shorter after the first failure of a node, so that the node is soon left out. */
const PERIOD_MS = { decided: 5_000, suspicious: 1_000 };
const TIMEOUT_MS = 1_000;
/** A node is left out after this many failed checks in a row, so that one slow answer on a busy machine has no effect. */
const FAILURES_MAX = 2;

/** Asks for the status code of an address (host:port). Rejects if there is no answer in time. */
export type Ask = (address: string) => Promise<number>;

/**
 * Checks regularly whether nodes want connections, as the load balancers of cloud providers do.
 *
 * Owns the number of failures in a row for each address (host:port) that is checked. An address counts as healthy until it fails.
 */
export class NodeHealth {
  private readonly failures = new Map<string, number>();
  private readonly clock: Clock;
  private readonly ask: Ask;
  private readonly changed: () => void;
  private timer: Timer | undefined;

  /** @param changed called after a node has become healthy or unhealthy */
  constructor(clock: Clock, changed: () => void, ask: Ask) {
    this.clock = clock;
    this.changed = changed;
    this.ask = ask;
  }

  /** Sets the addresses to check. Without any, no timer runs. */
  watch(addresses: ReadonlySet<string>): void {
    for (const address of this.failures.keys()) if (!addresses.has(address)) this.failures.delete(address);
    for (const address of addresses) if (!this.failures.has(address)) this.failures.set(address, 0);
    if (addresses.size === 0) this.stop();
    else if (!this.timer) this.arm();
  }

  isHealthy(address: string): boolean {
    return (this.failures.get(address) ?? 0) < FAILURES_MAX;
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private arm(): void {
    const suspicious = [...this.failures.values()].some((count) => count > 0 && count < FAILURES_MAX);
    this.timer = this.clock.setTimeout(() => void this.check(), PERIOD_MS[suspicious ? "suspicious" : "decided"]);
  }

  private async check(): Promise<void> {
    const { timer } = this;
    const asked = [...this.failures.keys()];
    // A check fails for any reason that keeps the node from answering.
    const codes = await Promise.all(asked.map((address) => this.ask(address).catch(() => 0)));
    let changed = false;
    asked.forEach((address, index) => {
      const before = this.failures.get(address);
      if (before === undefined) return; // no longer watched
      const healthy = this.isHealthy(address);
      this.failures.set(address, codes[index] === 200 ? 0 : before + 1);
      changed ||= healthy !== this.isHealthy(address);
    });
    if (changed) this.changed();
    // If the checks were stopped in the meantime, they don't go on.
    if (this.timer === timer && timer) this.arm();
  }
}

/** Asks with HTTP over connections that stay open. */
export function askByHttp(clock: Clock): Ask {
  const agent = new Agent({ keepAlive: true });
  return (address) =>
    new Promise((resolve, reject) => {
      const asking = request(`http://${address}/healthz`, { agent }, (response) => {
        response.resume();
        response.on("end", () => done(resolve, response.statusCode ?? 0));
        response.on("error", (error) => done(reject, error));
      });
      const timer = clock.setTimeout(() => asking.destroy(new Error("no answer in time")), TIMEOUT_MS);
      const done = <T>(settle: (value: T) => void, value: T) => {
        timer.cancel();
        settle(value);
      };
      asking.on("error", (error) => done(reject, error));
      asking.end();
    });
}
