import { type Clock, type Logger, parseCidr, parseIp, rangeIncludes, rangesOverlap, type Timer } from "@flotilla/base";
import { ip, runNft } from "@flotilla/forwarding/kernel.ts";
import { run } from "@flotilla/process/command.ts";
import { type Addresses, translation } from "./nat.ts";
import type { Neighbour } from "./peers.ts";

/** How long a machine with a new pod can't be reached at most, besides the time that DNS needs. */
const LOOK_MS = 2_000;

/** An address of the Internet, to find the way out. Nothing is sent to it. */
const OUTSIDE = "192.0.2.1";

interface WayOut {
  dev: string;
  gateway?: string;
  prefsrc: string;
}

/** How packets leave this pod, and its own address. */
export async function wayOut(path: string): Promise<WayOut> {
  const [way] = JSON.parse(await run(["ip", "-json", "-4", "route", "get", OUTSIDE], { env: { PATH: path } })) as [WayOut];
  return way;
}

/**
 * Checks that the ranges of the cluster in the pods aren't used around them. @param ranges by the name of the chart's value
 * @param around addresses that pods must reach outside, such as their own and those of DNS servers
 * @throws Error that names the value to change
 */
export function checkSurroundings(ranges: Readonly<Record<string, string>>, around: readonly string[]): void {
  const all = Object.entries(ranges);
  for (const [at, [name, range]] of all.entries()) {
    const parsed = parseCidr(range)!;
    const taken = around.find((address) => {
      const ip = parseIp(address);
      return ip !== undefined && rangeIncludes(parsed, ip);
    });
    if (taken)
      throw new Error(`ranges.${name}: ${range} contains ${taken}, an address of the Kubernetes around this pod. Choose another range`);
    const [other] = all.slice(at + 1).find(([, next]) => rangesOverlap(parsed, parseCidr(next)!)) ?? [];
    if (other) throw new Error(`ranges.${name} and ranges.${other} overlap. Choose other ranges`);
  }
}

/** Gives this machine its lasting address, and follows the pods of the others. */
export class MachineNetwork {
  private readonly ports: { clock: Clock; log: Logger; find: () => Promise<readonly Neighbour[]> };
  private readonly addresses: Omit<Addresses, "others">;
  private written = "";
  /** The other machines whose pods run. */
  others: readonly Neighbour[] = [];
  private timer: Timer | undefined;

  constructor(ports: MachineNetwork["ports"], addresses: MachineNetwork["addresses"]) {
    this.ports = ports;
    this.addresses = addresses;
  }

  async start({ dev, gateway }: Pick<WayOut, "dev" | "gateway">): Promise<void> {
    const { range, own } = this.addresses;
    const via = gateway ? `via ${gateway} dev ${dev} onlink` : `dev ${dev}`;
    await ip("", `address replace ${own.lasting}/32 dev ${dev}`, `route replace ${range} ${via} src ${own.lasting}`);
    await this.write([]);
    await this.look();
  }

  close(): void {
    this.timer?.cancel();
  }

  private async look(): Promise<void> {
    const { clock, log, find } = this.ports;
    // While DNS doesn't answer, the last answer is the best one.
    await find()
      .then((others) => this.write(others))
      .catch((error) => log.warn("could not look for the other machines", { error: (error as Error).message }));
    this.timer = clock.setTimeout(() => void this.look(), LOOK_MS);
  }

  private async write(others: readonly Neighbour[]): Promise<void> {
    const script = translation({ ...this.addresses, others });
    if (script === this.written) return;
    await runNft(script);
    this.written = script;
    this.others = others;
    this.ports.log.info("machines have changed", { others });
  }
}
