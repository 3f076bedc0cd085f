import {
  type Clock,
  type Logger,
  parseCidr,
  parseIp,
  rangeIncludes,
  rangesOverlap,
  type Timer,
} from "@flotilla/base";
import { ip, runNft } from "@flotilla/forwarding/kernel.ts";
import { run } from "@flotilla/process/command.ts";
import { type Addresses, natScript } from "./nat.ts";
import type { Peer } from "./peers.ts";

/** Bounds how long a node is unreachable after its pod is replaced, excluding DNS latency. */
const POLL_INTERVAL_MS = 2_000;

/** An external address, used only to look up the egress route. */
const EXTERNAL_ADDRESS = "192.0.2.1";

interface EgressRoute {
  dev: string;
  gateway?: string;
  prefsrc: string;
}

/** Returns this pod's egress route, including its source address. */
export async function egressRoute(path: string): Promise<EgressRoute> {
  const [route] = JSON.parse(
    await run(["ip", "-json", "-4", "route", "get", EXTERNAL_ADDRESS], { env: { PATH: path } }),
  ) as [EgressRoute];
  return route;
}

/**
 * Checks that the inner cluster's CIDRs don't conflict with the outer cluster.
 * @param ranges CIDRs by the name of the chart's value
 * @param outer outer addresses that must stay reachable, such as the pod's own and those of DNS
 *   servers
 * @throws Error that names the value to change
 */
export function checkOuterConflicts(
  ranges: Readonly<Record<string, string>>,
  outer: readonly string[],
): void {
  const all = Object.entries(ranges);
  for (const [at, [name, range]] of all.entries()) {
    const parsed = parseCidr(range)!;
    const taken = outer.find((address) => {
      const ip = parseIp(address);
      return ip !== undefined && rangeIncludes(parsed, ip);
    });
    if (taken) {
      throw new Error(
        `ranges.${name}: ${range} contains ${taken}, an address of the outer cluster. Choose another range`,
      );
    }
    const [other] =
      all.slice(at + 1).find(([, next]) => rangesOverlap(parsed, parseCidr(next)!)) ?? [];
    if (other) throw new Error(`ranges.${name} and ranges.${other} overlap. Choose other ranges`);
  }
}

/** Assigns this node's stable address, and tracks the pod IPs of its peers. */
export class NodeNetwork {
  private readonly deps: { clock: Clock; log: Logger; find: () => Promise<readonly Peer[]> };
  private readonly addresses: Omit<Addresses, "others">;
  private written = "";
  /** The other nodes whose pods are running. */
  others: readonly Peer[] = [];
  private timer: Timer | undefined;

  constructor(deps: NodeNetwork["deps"], addresses: NodeNetwork["addresses"]) {
    this.deps = deps;
    this.addresses = addresses;
  }

  async start({ dev, gateway }: Pick<EgressRoute, "dev" | "gateway">): Promise<void> {
    const { range, self } = this.addresses;
    const via = gateway ? `via ${gateway} dev ${dev} onlink` : `dev ${dev}`;
    await ip(
      "",
      `address replace ${self.stable}/32 dev ${dev}`,
      `route replace ${range} ${via} src ${self.stable}`,
    );
    await this.write([]);
    await this.poll();
  }

  close(): void {
    this.timer?.cancel();
  }

  private async poll(): Promise<void> {
    const { clock, log, find } = this.deps;
    // While DNS is unavailable, keep the last result.
    await find()
      .then((others) => this.write(others))
      .catch((error) =>
        log.warn("could not discover the other nodes", { error: (error as Error).message }),
      );
    this.timer = clock.setTimeout(() => void this.poll(), POLL_INTERVAL_MS);
  }

  private async write(others: readonly Peer[]): Promise<void> {
    const script = natScript({ ...this.addresses, others });
    if (script === this.written) return;
    await runNft(script);
    this.written = script;
    this.others = others;
    this.deps.log.info("peers changed", { others });
  }
}
