import type { ChildProcess } from "node:child_process";
import { openSync, readFileSync } from "node:fs";
import { type Clock, familyOf, type IpFamily, type Logger } from "@flotilla/base";
import type { Bind, Sockets } from "@flotilla/forwarding";
import { IPV6_BINDING, ip, ipBatch } from "@flotilla/forwarding/kernel.ts";
import { run } from "@flotilla/process/command.ts";
import { ExternalAddresses, TABLE } from "./external-addresses.ts";
import { SocketOpener, spawnOpener } from "./opener.ts";

/** The network card in the machine's own namespace that leads to the service addresses. */
export const SERVICE_LINK = "services0";
/** The addresses of the two ends of the link. */
const ENDS: Record<IpFamily, { outside: string; inside: string; prefix: number }> = {
  IPv4: { outside: "169.254.96.1", inside: "169.254.96.2", prefix: 30 },
  IPv6: { outside: "fd00:169:254:96::1", inside: "fd00:169:254:96::2", prefix: 126 },
};

interface Ports {
  clock: Clock;
  log: Logger;
  /** Whether an address belongs to a range that `add` has made reachable. */
  isService(address: string): boolean;
  /** The machine's own addresses. Sockets at these are opened in the machine's own namespace. */
  ownAddresses(): readonly string[];
  /** The machine's main addresses, from which its own processes connect to services. */
  mainAddresses: Partial<Record<IpFamily, string>>;
}

/**
 * A network namespace for the addresses of services, joined to the machine's own one by a pair of virtual network cards:
 *
 *   machine:  [eth0, pods]  ── 10.96.0.0/12 ──▶  services0 ═ eth0  [local: 10.96.0.0/12]  service namespace
 *
 * kube-proxy listens in it, but runs in the machine's own namespace and connects to endpoints from there. Because of the second
 * namespace, pods with hostNetwork can listen on all addresses at ports that services use, too. The kernel removes the namespace
 * and its routes when kube-proxy ends.
 */
export class ServiceNamespace {
  private readonly ports: Ports;
  /** Keeps the namespace when no helper runs in it. */
  private descriptor = -1;
  private readonly opener: SocketOpener;
  private readonly joined = new Set<IpFamily>();
  private readonly external: ExternalAddresses;

  /** @throws Error if this process may not create namespaces or change routes */
  static async create(ports: Ports): Promise<ServiceNamespace> {
    const first = spawnOpener(["unshare", "--net"]);
    const namespace = new ServiceNamespace(ports, first);
    try {
      // The helper answers only after `unshare` has done its work.
      const probe = (await namespace.opener.open("TCP", "0.0.0.0", 0)) as { close(): void };
      probe.close();
      await namespace.join(first.pid!);
      await namespace.external.removeLeftovers();
      return namespace;
    } catch (error) {
      first.kill();
      throw error;
    }
  }

  private constructor(ports: Ports, first: ChildProcess) {
    this.ports = ports;
    let next: ChildProcess | undefined = first;
    this.opener = new SocketOpener(ports.clock, () => {
      const helper = next ?? spawnOpener(["nsenter", "--net=/proc/self/fd/4"], this.descriptor);
      next = undefined;
      return helper;
    });
    this.external = new ExternalAddresses({
      log: ports.log,
      outside: ip,
      inside: (address, ...lines) => this.inside(address, ...lines),
      rules: (family) => run(["ip", family === "IPv6" ? "-6" : "-4", "rule"]),
    });
  }

  /** Makes a range of service addresses reachable from the machine and its pods. */
  async add(range: string): Promise<void> {
    const family = familyOf(range);
    if (!this.joined.has(family)) await this.joinFamily(family);
    const main = this.ports.mainAddresses[family];
    await this.inside(range, `route replace local ${range} dev lo`);
    await ip(range, `route replace ${range} via ${ENDS[family].inside} dev ${SERVICE_LINK}${main ? ` src ${main}` : ""}`);
  }

  async remove(range: string): Promise<void> {
    await ip(range, `route delete ${range} dev ${SERVICE_LINK}`);
    await this.inside(range, `route delete local ${range} dev lo`);
  }

  /** Binds sockets at the machine's own addresses as usual, and all others in the service namespace. */
  readonly bind: Bind = async (protocol, address, port) =>
    this.isOwn(address) ? { host: address, address, port, exclusive: true } : this.opener.open(protocol, address, port);

  /** Opens the sockets of external addresses in the service namespace, and leads connections to them there. */
  withExternalAddresses(sockets: Sockets): Sockets {
    return {
      listen: (protocol, address, port, balancer) => {
        const listen = () => sockets.listen(protocol, address, port, balancer);
        return this.ports.isService(address) || this.isOwn(address) ? listen() : this.external.open(protocol, address, port, listen);
      },
    };
  }

  private isOwn(address: string): boolean {
    // Almost all addresses are those of services, and to list the machine's own ones takes longer.
    return !this.ports.isService(address) && this.ports.ownAddresses().includes(address);
  }

  /** Joins the namespaces. Starting `ip` costs much more than what it does here, so it gets many commands at once. */
  private async join(helper: number): Promise<void> {
    this.descriptor = openSync(`/proc/${helper}/ns/net`, "r");
    // A kube-proxy that ended a moment ago may have left the link.
    const links = readFileSync("/proc/net/dev", "utf8");
    if (new RegExp(`^ *${SERVICE_LINK}:`, "m").test(links)) {
      // The kernel may be removing it just now. If it stays, the next command fails.
      await ip("", `link delete ${SERVICE_LINK}`).catch((error) => this.ports.log.debug("could not delete the old link", { error }));
    }
    const { outside, inside } = addressing("IPv4");
    await ip("", `link add ${SERVICE_LINK} type veth peer name eth0 netns ${helper}`, `link set ${SERVICE_LINK} up`, ...outside);
    await this.inside("", "link set lo up", "link set eth0 up", ...inside);
    this.joined.add("IPv4");
  }

  private async joinFamily(family: IpFamily): Promise<void> {
    const { outside, inside } = addressing(family);
    const address = ENDS[family].inside;
    await ip(address, ...outside);
    await this.inside(address, ...inside);
    if (family === "IPv6") await run(["nsenter", this.namespace, "sh", "-c", `echo 1 > ${IPV6_BINDING}`]);
    this.joined.add(family);
  }

  /** Runs commands of `ip` in the service namespace, for the family of `address`. */
  private inside(address: string, ...lines: string[]): Promise<void> {
    return ipBatch(["nsenter", this.namespace, "ip"], address, lines);
  }

  /** The option of nsenter for the service namespace. */
  private get namespace(): string {
    return `--net=/proc/${process.pid}/fd/${this.descriptor}`;
  }
}

/**
 * Returns the commands that give both ends of the link their addresses of an IP family, and lead from each to the other. IPv6 would only
 * use new addresses after a search for duplicates, which takes a second.
 */
function addressing(family: IpFamily): { outside: string[]; inside: string[] } {
  const { outside, inside, prefix } = ENDS[family];
  const own = (address: string, link: string) =>
    family === "IPv4"
      ? [`address replace ${address}/${prefix} dev ${link}`]
      : [`address replace ${address}/${prefix} dev ${link} nodad`, `address replace fe80::${address.at(-1)}/64 dev ${link} nodad`];
  return {
    outside: [...own(outside, SERVICE_LINK), `route replace default via ${inside} dev ${SERVICE_LINK} table ${TABLE}`],
    inside: [...own(inside, "eth0"), `route replace default via ${outside}`],
  };
}
