import { readFile, writeFile } from "node:fs/promises";
import type { Node } from "@flotilla/api";
import { getIpFamily, type IpFamily, type Logger } from "@flotilla/base";
import type { Exec } from "../exec.ts";
import { cniConfig, writeCniConfig } from "./cni.ts";
import {
  desiredRoutes,
  equalRoutes,
  getPodCIDRs,
  type PodRoute,
  parseKernelIPv6Routes,
  parseKernelRoutes,
  parseRoutes,
  ROUTE_PROTOCOL,
  routeChanges,
  SET_ROUTES,
} from "./routes.ts";

/** The node's CNI configuration and its routes to other nodes' pods. */
export type NodeNetwork = Pick<PodNetwork, "problem" | "serves" | "update">;

/**
 * Manages this node's pod network: the CNI configuration and the routes to other nodes' pod CIDRs.
 * Updates are serialized, and those requested in the meantime are coalesced.
 */
export class PodNetwork {
  private readonly deps: { log: Logger; exec: Exec };
  private readonly settings: { nodeName: string; cniDirectory: string; ipamDirectory: string };
  private running: Promise<void> | undefined;
  private again = false;
  private nodes: readonly Node[] = [];
  /** The routes that this kubelet has set. Undefined if they have to be read first. */
  private routes: readonly PodRoute[] | undefined;
  private podCIDRs: readonly string[] = [];
  private hostPorts = false;
  /**
   * Why pods can't get addresses yet. Undefined if they can, or if a network addon writes the
   * configuration and the runtime knows.
   */
  private missing: string | undefined;
  private forwards = false;

  /**
   * Creates the manager. If it has to write the CNI configuration, the network starts as not ready.
   * @param settings.cniDirectory is empty if a network addon writes the configuration
   */
  constructor(deps: PodNetwork["deps"], settings: PodNetwork["settings"]) {
    this.deps = deps;
    this.settings = settings;
    if (settings.cniDirectory) {
      this.missing = "container runtime network not ready: cni config uninitialized";
    }
  }

  problem(): string | undefined {
    return this.missing;
  }

  /**
   * Returns whether the network is already configured for this node's pod CIDRs, or the node has
   * none yet.
   */
  serves(localNode: Node): boolean {
    const podCIDRs = getPodCIDRs(localNode);
    return (
      podCIDRs.length === 0 ||
      !this.settings.cniDirectory ||
      (this.missing === undefined && this.podCIDRs.join() === podCIDRs.join())
    );
  }

  /** Changes the network. Resolves when this is done. Errors are logged and don't reject. */
  update(change: {
    nodes?: readonly Node[];
    localNode?: Node;
    podCIDRs?: readonly string[];
    hostPorts?: boolean;
  }): Promise<void> {
    this.nodes = change.nodes ?? this.nodes;
    this.podCIDRs = change.localNode
      ? getPodCIDRs(change.localNode)
      : (change.podCIDRs ?? this.podCIDRs);
    this.hostPorts = change.hostPorts ?? this.hostPorts;
    if (this.running) {
      this.again = true;
      return this.running;
    }
    this.running = this.run().finally(() => {
      this.running = undefined;
    });
    return this.running;
  }

  private async run(): Promise<void> {
    do {
      this.again = false;
      await this.configure().catch((error) =>
        this.deps.log.error("could not write the CNI configuration", { error }),
      );
      await this.route().catch((error) =>
        this.deps.log.error("could not set routes", { error: (error as Error).message }),
      );
    } while (this.again);
  }

  private async configure(): Promise<void> {
    if (this.podCIDRs.length === 0) return;
    const { cniDirectory, ipamDirectory } = this.settings;
    if (cniDirectory) {
      await writeCniConfig(cniDirectory, cniConfig(this.podCIDRs, ipamDirectory, this.hostPorts));
    }
    if (!this.forwards) {
      this.forwards = true;
      await writeFile("/proc/sys/net/ipv4/ip_forward", "1").catch((error) =>
        this.deps.log.warn("could not enable forwarding", { error }),
      );
    }
    this.missing = undefined;
  }

  /**
   * Sets the routes. Starting `ip` takes more time than everything else that an idle kubelet does
   * in half a minute. So it only runs at first, to read the routes, and then if something has
   * changed.
   */
  private async route(): Promise<void> {
    const desired = desiredRoutes(this.nodes, this.settings.nodeName);
    const families = new Set(["IPv4" as const, ...desired.map(({ cidr }) => getIpFamily(cidr))]);
    const installed = this.routes ?? (await this.listRoutes(families));
    this.routes = undefined; // if one of the next steps fails, the routes have to be read again
    const kernel = [
      ...parseKernelRoutes(await readFile("/proc/self/net/route", "utf8")),
      ...(families.has("IPv6")
        ? parseKernelIPv6Routes(await readFile("/proc/self/net/ipv6_route", "utf8"))
        : []),
    ];
    const changes = routeChanges(
      desired,
      installed.filter((route) => kernel.some((other) => equalRoutes(route, other))),
    );
    if (changes.length > 0) await this.deps.exec("sh", ["-c", SET_ROUTES, "sh", ...changes.flat()]);
    this.routes = desired;
  }

  /** Reads the routes that an earlier kubelet has set. */
  private async listRoutes(families: ReadonlySet<IpFamily>): Promise<PodRoute[]> {
    const outputs = [...families].map((family) =>
      this.deps.exec("ip", [
        family === "IPv6" ? "-6" : "-4",
        "route",
        "show",
        "proto",
        ROUTE_PROTOCOL,
      ]),
    );
    return (await Promise.all(outputs)).flatMap(parseRoutes);
  }
}
