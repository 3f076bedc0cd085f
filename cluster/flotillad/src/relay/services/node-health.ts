import { Agent, request } from "node:http";
import type { Clock, Timer } from "@flotilla/base";

/**
 * Health check interval. It is shorter after a node's first failure, so that the node is removed
 * soon.
 */
const PERIOD_MS = { stable: 5_000, suspicious: 1_000 };
const TIMEOUT_MS = 1_000;
/**
 * A node is removed after this many consecutive failures, so that one slow response has no effect.
 */
const MAX_FAILURES = 2;

/** Returns the HTTP status code of an address (host:port). Rejects on timeout. */
export type HealthCheck = (address: string) => Promise<number>;

/**
 * Health checks nodes periodically, as cloud load balancers do.
 *
 * Owns the number of consecutive failures of each address (host:port). An address is healthy until
 * it fails.
 */
export class NodeHealth {
  private readonly failures = new Map<string, number>();
  private readonly clock: Clock;
  private readonly probe: HealthCheck;
  private readonly changed: () => void;
  private timer: Timer | undefined;

  /** @param changed called after a node has become healthy or unhealthy */
  constructor(clock: Clock, changed: () => void, probe: HealthCheck) {
    this.clock = clock;
    this.changed = changed;
    this.probe = probe;
  }

  /** Sets the addresses to check. Without any, no timer runs. */
  watch(addresses: ReadonlySet<string>): void {
    for (const address of this.failures.keys())
      if (!addresses.has(address)) this.failures.delete(address);
    for (const address of addresses) if (!this.failures.has(address)) this.failures.set(address, 0);
    if (addresses.size === 0) this.stop();
    else if (!this.timer) this.arm();
  }

  isHealthy(address: string): boolean {
    return (this.failures.get(address) ?? 0) < MAX_FAILURES;
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private arm(): void {
    const suspicious = [...this.failures.values()].some(
      (count) => count > 0 && count < MAX_FAILURES,
    );
    this.timer = this.clock.setTimeout(
      () => void this.check(),
      PERIOD_MS[suspicious ? "suspicious" : "stable"],
    );
  }

  private async check(): Promise<void> {
    const { timer } = this;
    const addresses = [...this.failures.keys()];
    // Any error counts as a failed check.
    const codes = await Promise.all(addresses.map((address) => this.probe(address).catch(() => 0)));
    let changed = false;
    addresses.forEach((address, index) => {
      const before = this.failures.get(address);
      if (before === undefined) return; // no longer watched
      const healthy = this.isHealthy(address);
      this.failures.set(address, codes[index] === 200 ? 0 : before + 1);
      changed ||= healthy !== this.isHealthy(address);
    });
    if (changed) this.changed();
    // Don't reschedule if the checks were stopped in the meantime.
    if (this.timer === timer && timer) this.arm();
  }
}

/** Returns a check that calls /healthz over keep-alive connections. */
export function httpHealthCheck(clock: Clock): HealthCheck {
  const agent = new Agent({ keepAlive: true });
  return (address) =>
    new Promise((resolve, reject) => {
      const req = request(`http://${address}/healthz`, { agent }, (response) => {
        response.resume();
        response.on("end", () => done(resolve, response.statusCode ?? 0));
        response.on("error", (error) => done(reject, error));
      });
      const timer = clock.setTimeout(() => req.destroy(new Error("timed out")), TIMEOUT_MS);
      const done = <T>(settle: (value: T) => void, value: T) => {
        timer.cancel();
        settle(value);
      };
      req.on("error", (error) => done(reject, error));
      req.end();
    });
}
