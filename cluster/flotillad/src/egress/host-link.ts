import { existsSync, readFileSync } from "node:fs";
import { afterLast, type Clock, type Logger, shellQuote } from "@flotilla/base";
import {
  getFamilies,
  getGateway,
  getHostAddress,
  getRanges,
  ipv6NodeSubnet,
  type Network,
} from "@flotilla/cluster-spec";
import { describeKeptForwarding } from "@flotilla/forwarding/host-sysctls.ts";
import { FORWARDING, LINK_PREFIX } from "@flotilla/forwarding/ip-forwarding.ts";
import { run } from "@flotilla/process/command.ts";
import { closeFirewall, type FirewallScope, openFirewall } from "./firewall.ts";
import { acquireForwarding, releaseForwarding } from "./host-forwarding.ts";
import { overlapsAny, routedRanges } from "./host-routes.ts";
import type { Uplink, UplinkOptions } from "./uplink.ts";

const DEVICES = "/sys/class/net";
const FORWARDING_IPV6 = "/proc/sys/net/ipv6/conf/all/forwarding";
/** A high metric, so that other routes to the same CIDR, such as a VPN's, take precedence. */
const METRIC = 4096;

/**
 * The uplink of a cluster run as root: a veth pair between the outer namespace and the host.
 *
 *   host:  [flt-1a2b3c4d, 172.30.0.254] ── [uplink, 172.30.0.1]  outer namespace, with the node bridge
 *
 * Owns on the host: that interface, its routes, and firewall rules (firewall.ts). All carry the
 * interface name, which is derived from the state directory, so `down` also finds what a previous
 * flotillad left behind.
 */
export class HostLink implements Uplink {
  readonly name: string;
  private readonly outer: string;
  private readonly clock: Clock;
  private readonly log: Logger;

  /**
   * @param id the cluster's ID from its layout
   * @param outer the file on which the outer namespace is mounted
   */
  constructor(id: string, outer: string, { clock, log }: { clock: Clock; log: Logger }) {
    this.name = LINK_PREFIX + id;
    this.outer = outer;
    this.clock = clock;
    this.log = log;
  }

  async open(network: Network, { isIsolated = false }: UplinkOptions = {}): Promise<string[]> {
    const gateway = getGateway(network, "IPv4");
    const host = getHostAddress(network, "IPv4");

    const taken = await routedRanges(this.name);
    const ranges = isIsolated ? [] : getRanges(network, "IPv4");
    // The host keeps its own routes to these. The doctor reports them.
    const blocked = ranges.filter((range) => overlapsAny(range, taken));
    const routes = [network.nodeSubnet, ...ranges.filter((range) => !blocked.includes(range))];

    const inside = `nsenter --net=${shellQuote(this.outer)}`;
    await run(["sh", "-eu"], {
      stdin: `
if ! [ -e ${DEVICES}/${this.name} ]; then
  ip link add ${this.name} type veth peer name uplink netns ${shellQuote(this.outer)}
fi
ip link set ${this.name} addrgenmode none up
ip address replace ${host}/32 dev ${this.name}
${inside} ip -batch - <<'END'
link set uplink addrgenmode none up
address replace ${gateway}/32 dev uplink
route replace ${host} dev uplink src ${gateway}
route replace default via ${host} dev uplink
END
${inside} sh -c 'echo 1 > ${FORWARDING}'
${routes.map((range) => `ip route replace ${range} via ${gateway} dev ${this.name} onlink src ${host} metric ${METRIC}`).join("\n")}`,
    });

    const changes = [`network interface ${this.name}`, `routes to ${routes.join(", ")}`];
    const ipv6 = getFamilies(network).includes("IPv6")
      ? await this.openIPv6(network, isIsolated)
      : undefined;
    const messages: string[] = [];
    try {
      await run(["sh", "-eu"], {
        stdin: openFirewall({ name: this.name, nodeSubnet: network.nodeSubnet }),
      });
      changes.push("firewall rules for this interface");
      if (await acquireForwarding(this.clock)) {
        changes.push(
          "IP forwarding, with a rule against routing between the host's other networks",
        );
      }
    } catch (error) {
      this.log.warn("could not set up the firewall", { error });
      messages.push(`Pods reach this host but nothing beyond it: ${extractReason(error as Error)}`);
    }

    return [
      `Changes to this host while the cluster runs: ${changes.join("; ")}`,
      ...messages,
      ...(ipv6 ? [ipv6] : []),
    ];
  }

  /**
   * Adds IPv6 addresses to the link, and host routes to the cluster's IPv6 CIDRs. Packets only
   * leave the host if it already forwards IPv6. We don't enable that, because the host would stop
   * accepting router advertisements. Returns a warning on failure.
   */
  private async openIPv6(network: Network, isIsolated: boolean): Promise<string | undefined> {
    const gateway = getGateway(network, "IPv6");
    const host = getHostAddress(network, "IPv6");
    const nodeSubnet = ipv6NodeSubnet(network.nodeSubnet);
    const ranges = [nodeSubnet, ...(isIsolated ? [] : getRanges(network, "IPv6"))];

    // Routers need link-local addresses (fe80::) for neighbor discovery, and this link doesn't
    // generate any.
    const script = `
ip -6 -batch - <<'END'
address replace fe80::2/64 dev ${this.name} nodad
address replace ${host}/128 dev ${this.name} nodad
END
nsenter --net=${shellQuote(this.outer)} ip -6 -batch - <<'END'
address replace fe80::1/64 dev uplink nodad
address replace ${gateway}/128 dev uplink nodad
route replace ${host} dev uplink src ${gateway}
END
${ranges.map((range) => `ip -6 route replace ${range} via ${gateway} dev ${this.name} onlink src ${host} metric ${METRIC}`).join("\n")}`;
    try {
      await run(["sh", "-eu"], { stdin: script });
    } catch (error) {
      return `This host can't reach the cluster's IPv6 addresses: ${extractReason(error as Error)}`;
    }

    const forwards = readFileSync(FORWARDING_IPV6, "utf8").trim() === "1";
    try {
      const scope = isIsolated ? { name: this.name, nodeSubnet } : this.linkIPv6(network);
      await run(["sh", "-eu"], { stdin: openFirewall(scope) });
      const route = forwards
        ? `replace default via ${host} dev uplink`
        : "flush default dev uplink";
      await run(["nsenter", `--net=${this.outer}`, "ip", "-6", "route", ...route.split(" ")]);
    } catch (error) {
      this.log.warn("could not set up the firewall for IPv6", { error });
      if (forwards) {
        return `Pods reach nothing beyond this host by IPv6: ${extractReason(error as Error)}`;
      }
    }
    return undefined;
  }

  /** Returns the link's firewall scope for IPv6. IPv6 pod traffic isn't masqueraded on the node. */
  private linkIPv6(network: Network): FirewallScope {
    const [podSubnet] = getRanges(network, "IPv6");
    return {
      name: this.name,
      nodeSubnet: ipv6NodeSubnet(network.nodeSubnet),
      podSubnet: podSubnet!,
    };
  }

  async close(network: Network): Promise<void> {
    const links: FirewallScope[] = [{ name: this.name, nodeSubnet: network.nodeSubnet }];
    if (getFamilies(network).includes("IPv6")) links.push(this.linkIPv6(network));
    for (const link of links) {
      await run(["sh", "-eu"], { stdin: closeFirewall(link) }).catch((error) =>
        this.log.warn("could not clean the firewall", { error }),
      );
    }
    // This also deletes its routes.
    if (existsSync(`${DEVICES}/${this.name}`)) await run(["ip", "link", "delete", this.name]);

    try {
      const dependents = await releaseForwarding(this.clock);
      if (dependents.length > 0) this.log.warn(describeKeptForwarding(dependents));
    } catch (error) {
      this.log.warn("could not turn IP forwarding off", { error });
    }
  }
}

/** Returns the last line of a command's error, which has the reason. */
const extractReason = ({ message }: Error): string =>
  afterLast(message, "\n").replace(/^.*exited with \S+ /, "");
