import { mkdirSync } from "node:fs";
import type { Clock, Logger } from "@flotilla/base";
import {
  getGateway,
  getHostAddress,
  type Layout,
  localAddressCommands,
  type Network,
  type NodeSpec,
} from "@flotilla/cluster-spec";
import { ContainerLink, type Link } from "@flotilla/node-agent";
import type { NodeConfig } from "@flotilla/rpc/node";
import type { Driver } from "./driver.ts";
import { hostCidrs, routerScript, routesThrough } from "./node-network.ts";

/**
 * Docker's default address pools. The host masquerades packets from its other networks in them,
 * even on the bridge of this one.
 */
export const ENGINE_POOLS = ["172.16.0.0/12", "192.168.0.0/16"];

/**
 * Implements nodes as the containers of a Compose project. flotillad's own container is the
 * gateway. It has no access to the container engine: all it shares with the nodes is their network,
 * and the volume with the cluster's state and the agents' sockets.
 */
export class ContainerDriver implements Driver {
  readonly capabilities = { managesNodes: false, sharesFileSystem: false, usesHostNetwork: false };
  private readonly link: ContainerLink;
  private routedNode: NodeSpec | undefined;

  constructor(layout: Layout, deps: { clock: Clock; log: Logger }) {
    this.link = new ContainerLink(deps);
    mkdirSync(layout.agents, { recursive: true }); // the agents wait for it
  }

  ensure(_nodes: readonly NodeSpec[], network: Network): Promise<void> {
    const { routedNode } = this;
    return this.link.configure({
      // This container is also what pods know as the host.
      addresses: [getGateway(network, "IPv4"), getHostAddress(network, "IPv4")].flatMap((address) =>
        hostCidrs(network, address),
      ),
      commands: (device) => [
        ...localAddressCommands(network, device),
        ...(routedNode ? routesThrough(routedNode, network, device) : []),
      ],
    });
  }

  limits(): string[] {
    return [];
  }

  routeThrough(node: NodeSpec, network: Network): Promise<void> {
    this.routedNode = node;
    return this.ensure([], network);
  }

  enterGateway(): string[] {
    return [];
  }

  async gatewayLink(): Promise<Link | undefined> {
    return this.link.link;
  }

  sandbox(node: NodeSpec, network: Network): NodeConfig["sandbox"] {
    const setupScript = routerScript(network).join("\n");
    return {
      $case: "container",
      value: { addresses: hostCidrs(network, node.address), setupScript },
    };
  }

  async remove(): Promise<void> {}

  async destroy(): Promise<void> {
    this.link.close();
  }
}
