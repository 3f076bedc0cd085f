import { Agent, request } from "node:http";
import { type Clock, sleep } from "@flotilla/base";
import { type BalancerSettings, Health } from "../health.ts";

/** Returns the HTTP status code of an address (host:port). Rejects on timeout. */
export type HealthCheck = (address: string) => Promise<number>;

/** Checks each address (host:port) in its own loop, so that a silent node delays no other. */
export class NodeHealth {
  private readonly nodes = new Map<string, { health: Health; removed: AbortController }>();
  private readonly clock: Clock;
  private readonly settings: BalancerSettings;
  private readonly probe: HealthCheck;
  private readonly changed: () => void;

  /** @param changed called after a node has become healthy or unhealthy */
  constructor(clock: Clock, settings: BalancerSettings, changed: () => void, probe: HealthCheck) {
    this.clock = clock;
    this.settings = settings;
    this.changed = changed;
    this.probe = probe;
  }

  /** Sets the addresses to check. Without any, no timer runs. */
  watch(addresses: ReadonlySet<string>): void {
    for (const [address, { removed }] of this.nodes) {
      if (addresses.has(address)) continue;
      removed.abort();
      this.nodes.delete(address);
    }
    for (const address of addresses) if (!this.nodes.has(address)) void this.check(address);
  }

  isHealthy(address: string): boolean {
    return this.nodes.get(address)?.health.state === "up";
  }

  stop(): void {
    this.watch(new Set());
  }

  private async check(address: string): Promise<void> {
    const health = new Health(this.settings);
    const removed = new AbortController();
    this.nodes.set(address, { health, removed });

    while (!removed.signal.aborted) {
      // Any error counts as a failed check.
      const code = await this.probe(address).catch(() => 0);
      if (removed.signal.aborted) return;

      if (health.record(code === 200)) this.changed();
      await sleep(this.clock, this.settings.interMs, removed.signal);
    }
  }
}

/** Returns a check that calls /healthz over keep-alive connections. */
export function httpHealthCheck(clock: Clock, timeoutMs: number): HealthCheck {
  const agent = new Agent({ keepAlive: true });
  return (address) =>
    new Promise((resolve, reject) => {
      const req = request(`http://${address}/healthz`, { agent }, (response) => {
        response.resume();
        response.on("end", () => done(resolve, response.statusCode ?? 0));
        response.on("error", (error) => done(reject, error));
      });
      const timer = clock.setTimeout(() => req.destroy(new Error("timed out")), timeoutMs);
      const done = <T>(settle: (value: T) => void, value: T) => {
        timer.cancel();
        settle(value);
      };
      req.on("error", (error) => done(reject, error));
      req.end();
    });
}
