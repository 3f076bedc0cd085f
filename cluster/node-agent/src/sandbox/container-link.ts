import { readdirSync, readFileSync } from "node:fs";
import {
  type Clock,
  getIpFamily,
  type Logger,
  Mutex,
  type Timer,
  unlessErrorCode,
} from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import type { Link } from "./sandbox.ts";

const DEVICES = "/sys/class/net";
const POLL_INTERVAL_MS = 1000;
/** The interface flag that `ip link set up` sets; see netdevice(7). */
const IFF_UP = 0x1;

interface Interface extends Link {
  /** The ifindex, which the kernel doesn't reuse for the next interface. */
  index: string;
  isUp: boolean;
}

/** What a container adds to the interface that its engine has given it. */
export interface LinkSettings {
  /** The IP addresses to add, with their prefix lengths. */
  addresses: readonly string[];
  /** Returns more commands for `ip -batch`. They must be idempotent. */
  commands?: (device: string) => string[];
}

/**
 * Puts a container on the node network. The engine's bridge is an Ethernet segment, so it also
 * carries addresses that the engine doesn't know. Those don't depend on the engine's address pools,
 * and stay the same when a container is recreated.
 *
 * `docker network disconnect` deletes the interface, and `connect` creates one with another name.
 * The addresses are then added again.
 */
export class ContainerLink {
  private readonly deps: { clock: Clock; log: Logger };
  private readonly mutex = new Mutex();
  private settings: LinkSettings | undefined;
  /** The ifindex of the interface that has the current settings. */
  private configured: string | undefined;
  /**
   * The engine's default route, which is saved while the link is down because the kernel deletes
   * it.
   */
  private down: { defaultRoute: string } | undefined;
  /**
   * The IPv4 routes through other nodes, without their interface. The kubelet would only restore
   * them half a minute later.
   */
  private routes: { table: string; commands: string[] } = { table: "", commands: [] };
  private timer: Timer | undefined;

  constructor(deps: { clock: Clock; log: Logger }) {
    this.deps = deps;
  }

  /**
   * Returns the container's first Ethernet interface, or undefined while it is disconnected from
   * all networks.
   */
  get link(): Interface | undefined {
    const [device] = readdirSync(DEVICES).filter((name) => /^eth\d+$/.test(name));
    const read = (file: string) => readFileSync(`${DEVICES}/${device}/${file}`, "utf8").trim();
    if (!device) return undefined;
    return unlessErrorCode(["ENOENT", "ENODEV", "EINVAL"], () => ({
      device,
      macAddress: read("address"),
      index: read("ifindex"),
      isUp: (Number(read("flags")) & IFF_UP) !== 0,
    }));
  }

  /**
   * Applies the settings to the current interface, and to any that replaces it later.
   * @throws CommandError
   */
  configure(settings: LinkSettings): Promise<void> {
    const { clock, log } = this.deps;
    this.timer ??= clock.setInterval(() => {
      this.mutex
        .runExclusive(() => this.reconcile())
        .catch((error) => log.warn("could not configure the network interface", { error }));
    }, POLL_INTERVAL_MS);
    return this.mutex.runExclusive(() => {
      this.settings = settings;
      this.configured = undefined;
      return this.reconcile();
    });
  }

  /**
   * Takes the link down, or brings it up and restores its addresses and routes.
   * @throws CommandError
   */
  set(state: "up" | "down"): Promise<void> {
    return this.mutex.runExclusive(async () => {
      const { link, down } = this;
      if (state === "down" && !down) {
        const [defaultRoute = ""] = (await run(["ip", "route", "show", "default"])).split("\n");
        this.down = { defaultRoute };
        if (link) await run(["ip", "link", "set", link.device, "down"]);
      } else if (state === "up" && down) {
        const route =
          link && down.defaultRoute.includes(` dev ${link.device} `)
            ? `route replace ${down.defaultRoute}`
            : "";
        if (link) {
          await run(["ip", "-batch", "-"], { stdin: `link set ${link.device} up\n${route}\n` });
        }
        this.down = undefined;
        this.configured = undefined;
        await this.reconcile();
      }
    });
  }

  close(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  private async reconcile(): Promise<void> {
    const { link, settings } = this;
    // Docker brings a new interface up about 150 ms after it has named it. Until then, the interface
    // would accept the addresses, but not the routes.
    if (!link?.isUp || !settings || this.down) return;
    if (link.index === this.configured) return this.rememberRoutes(link);
    const restored = this.routes.commands.map((command) => `${command} dev ${link.device}`);
    await run(["sh", "-eu"], { stdin: linkScript(link, settings, restored) });
    this.configured = link.index;
  }

  private async rememberRoutes(link: Link): Promise<void> {
    const table = readFileSync("/proc/self/net/route", "utf8");
    if (table === this.routes.table) return;
    const lines = (await run(["ip", "-4", "route", "show", "dev", link.device])).split("\n");
    const commands = lines
      .filter((line) => /^[\d./]+ via /.test(line))
      .map((line) => `route replace ${line.replace(" linkdown", "")}`);
    // The engine takes an interface down before it deletes it, which deletes its routes.
    if (commands.length > 0) {
      this.routes = { table, commands };
    } else {
      this.routes.table = table;
    }
  }
}

function linkScript(
  { device, macAddress }: Link,
  { addresses, commands }: LinkSettings,
  routes: readonly string[],
): string {
  const hasIPv6 = addresses.some((address) => getIpFamily(address) === "IPv6");

  const addressCommands = addresses.flatMap((cidr) => {
    const [address = ""] = cidr.split("/");
    const options = getIpFamily(address) === "IPv6" ? " nodad" : "";
    // With the address on lo too, the node's components still reach each other while it is
    // disconnected.
    return [
      `address replace ${address} dev lo${options}`,
      `address replace ${cidr} dev ${device}${options}`,
    ];
  });

  const enableIPv6 = (name: string) => `echo 0 > /proc/sys/net/ipv6/conf/${name}/disable_ipv6`;
  return [
    ...(hasIPv6 ? ["lo", "default", device].map(enableIPv6) : []),
    `echo 1 > /proc/sys/net/ipv4/conf/${device}/arp_notify`,
    "ip -batch - <<'END'",
    ...addressCommands,
    ...routes,
    ...(commands?.(device) ?? []),
    // Peers may have cached the MAC address of an earlier container. Setting it sends a gratuitous
    // ARP.
    `link set ${device} address ${macAddress}`,
    "END",
  ].join("\n");
}
