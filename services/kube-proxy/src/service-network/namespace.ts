import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import net from "node:net";
import { getIpFamily, type IpFamily, type Logger } from "@flotilla/base";
import type { Bind, Sockets } from "@flotilla/forwarding";
import { IPV6_BINDING, ip, ipBatch } from "@flotilla/forwarding/kernel.ts";
import { createNetwork, inNetwork } from "@flotilla/linux/netns/namespace.ts";
import { run } from "@flotilla/process/command.ts";
import { ExternalAddresses, TABLE } from "./external-addresses.ts";

/** The root namespace's end of the veth pair to the service namespace. */
export const SERVICE_LINK = "services0";
/** The addresses of both ends of the veth pair. */
const VETH_ADDRESSES: Record<IpFamily, { outside: string; inside: string; prefix: number }> = {
  IPv4: { outside: "169.254.96.1", inside: "169.254.96.2", prefix: 30 },
  IPv6: { outside: "fd00:169:254:96::1", inside: "fd00:169:254:96::2", prefix: 126 },
};

interface ServiceNamespaceDeps {
  log: Logger;
  /** Returns whether an address belongs to a range that `add` has made reachable. */
  isService(address: string): boolean;
  /** Returns the node's addresses. Sockets for these are opened in the root namespace. */
  localAddresses(): readonly string[];
  /**
   * The node's primary addresses, which its own processes use as the source when connecting to
   * Services.
   */
  mainAddresses: Partial<Record<IpFamily, string>>;
}

/**
 * A network namespace for Service IPs, connected to the node's root namespace by a veth pair:
 *
 *   node:  [eth0, pods]  ── 10.96.0.0/12 ──▶  services0 ═ eth0  [local: 10.96.0.0/12]  service namespace
 *  kube-proxy listens in it, but runs in the root namespace and connects to endpoints from there. The separate namespace lets hostNetwork
 *  pods bind the wildcard address on ports that Services also use. The kernel removes the namespace and its routes when kube-proxy exits.
 */
export class ServiceNamespace {
  private readonly deps: ServiceNamespaceDeps;
  private readonly file = createNetwork();
  private readonly joined = new Set<IpFamily>();
  private readonly external: ExternalAddresses;

  /**
   * Creates the service namespace, and connects it to the node.
   * @throws Error if this process may not create namespaces or change routes
   */
  static async create(deps: ServiceNamespaceDeps): Promise<ServiceNamespace> {
    const namespace = new ServiceNamespace(deps);
    await namespace.join();
    await namespace.external.removeLeftovers();
    return namespace;
  }

  private constructor(deps: ServiceNamespaceDeps) {
    this.deps = deps;
    this.external = new ExternalAddresses({
      log: deps.log,
      outside: ip,
      inside: (address, ...lines) => this.inside(address, ...lines),
      rules: (family) => run(["ip", family === "IPv6" ? "-6" : "-4", "rule"]),
    });
  }

  /** Makes a Service CIDR reachable from the node and its pods. */
  async add(range: string): Promise<void> {
    const family = getIpFamily(range);
    if (!this.joined.has(family)) await this.joinFamily(family);
    const main = this.deps.mainAddresses[family];
    await this.inside(range, `route replace local ${range} dev lo`);
    await ip(
      range,
      `route replace ${range} via ${VETH_ADDRESSES[family].inside} dev ${SERVICE_LINK}${main ? ` src ${main}` : ""}`,
    );
  }

  async remove(range: string): Promise<void> {
    await ip(range, `route delete ${range} dev ${SERVICE_LINK}`);
    await this.inside(range, `route delete local ${range} dev lo`);
  }

  /** Binds the node's own addresses as usual, and all others in the service namespace. */
  readonly bind: Bind = async (protocol, address, port) =>
    this.isLocal(address)
      ? { host: address, address, port, exclusive: true }
      : inNetwork(this.file, () => bindSocket(protocol, address, port));

  /**
   * Opens the sockets of external addresses in the service namespace, and routes their traffic
   * there.
   */
  withExternalAddresses(sockets: Sockets): Sockets {
    return {
      listen: (protocol, address, port, balancer) => {
        const listen = () => sockets.listen(protocol, address, port, balancer);
        return this.deps.isService(address) || this.isLocal(address)
          ? listen()
          : this.external.open(protocol, address, port, listen);
      },
    };
  }

  private isLocal(address: string): boolean {
    // Fast path: almost all addresses are Service IPs, and listing the node's addresses is slower.
    return !this.deps.isService(address) && this.deps.localAddresses().includes(address);
  }

  /**
   * Creates the veth pair. Commands are batched, because spawning `ip` costs much more than running
   * them.
   */
  private async join(): Promise<void> {
    // A kube-proxy that just exited may have left the link behind.
    const links = readFileSync("/proc/net/dev", "utf8");
    if (new RegExp(`^ *${SERVICE_LINK}:`, "m").test(links)) {
      // The kernel may be removing it just now. If it stays, the next command fails.
      await ip("", `link delete ${SERVICE_LINK}`).catch((error) =>
        this.deps.log.debug("could not delete the old link", { error }),
      );
    }
    const { outside, inside } = addressing("IPv4");
    await ip(
      "",
      `link add ${SERVICE_LINK} type veth peer name eth0 netns ${this.file}`,
      `link set ${SERVICE_LINK} up`,
      ...outside,
    );
    await this.inside("", "link set lo up", "link set eth0 up", ...inside);
    this.joined.add("IPv4");
  }

  private async joinFamily(family: IpFamily): Promise<void> {
    const { outside, inside } = addressing(family);
    const address = VETH_ADDRESSES[family].inside;
    await ip(address, ...outside);
    await this.inside(address, ...inside);
    if (family === "IPv6") {
      await run(["nsenter", this.namespace, "sh", "-c", `echo 1 > ${IPV6_BINDING}`]);
    }
    this.joined.add(family);
  }

  /** Runs commands of `ip` in the service namespace, for the family of `address`. */
  private inside(address: string, ...lines: string[]): Promise<void> {
    return ipBatch(["nsenter", this.namespace, "ip"], address, lines);
  }

  /** Returns the nsenter option that enters the service namespace. */
  private get namespace(): string {
    return `--net=${this.file}`;
  }
}

/** Binds synchronously. The socket then stays in the thread's current network namespace. */
function bindSocket(protocol: "TCP" | "UDP", address: string, port: number): object {
  if (protocol === "TCP") return new net.BoundSocket({ host: address, port });

  const socket = createSocket(getIpFamily(address) === "IPv6" ? "udp6" : "udp4");
  try {
    socket.bindSync({ address, port });
    return socket;
  } catch (error) {
    socket.close();
    throw error;
  }
}

/**
 * Returns the commands that configure the addresses and routes of both veth ends for an IP family.
 * `nodad` skips IPv6 duplicate address detection, which takes a second.
 */
function addressing(family: IpFamily): { outside: string[]; inside: string[] } {
  const { outside, inside, prefix } = VETH_ADDRESSES[family];
  const addressCommands = (address: string, link: string) =>
    family === "IPv4"
      ? [`address replace ${address}/${prefix} dev ${link}`]
      : [
          `address replace ${address}/${prefix} dev ${link} nodad`,
          `address replace fe80::${address.at(-1)}/64 dev ${link} nodad`,
        ];
  return {
    outside: [
      ...addressCommands(outside, SERVICE_LINK),
      `route replace default via ${inside} dev ${SERVICE_LINK} table ${TABLE}`,
    ],
    inside: [...addressCommands(inside, "eth0"), `route replace default via ${outside}`],
  };
}
