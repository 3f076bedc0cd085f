import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { type Clock, type Logger, shellQuote } from "@flotilla/base";
import {
  getGateway,
  getHostAddress,
  isWithin,
  KUBERNETES_DIRECTORIES,
  type Layout,
  localAddressCommands,
  type Network,
  type NodeSpec,
} from "@flotilla/cluster-spec";
import { ContainerLink, type Link } from "@flotilla/node-agent";
import type { NodeConfig } from "@flotilla/rpc/node";
import type { Driver } from "./driver.ts";
import { KUBELET_DEFAULTS } from "./kubelet-config.ts";
import { hostCidrs, routerScript, routesThrough } from "./node-network.ts";
import { type NodeView, sharedEntries } from "./node-view.ts";

/**
 * Docker's default address pools. The host masquerades packets from its other networks in them,
 * even on the bridge of this one.
 */
export const ENGINE_POOLS = ["172.16.0.0/12", "192.168.0.0/16"];

/** Files of the node that are in directories of the image. */
const LINKED_FILES = [
  KUBELET_DEFAULTS,
  "/etc/crictl.yaml",
  "/etc/cni",
  "/run/cri.sock",
  "/run/containerd",
];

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

  sandbox(node: NodeSpec, network: Network, view: NodeView): NodeConfig["sandbox"] {
    const setupScript = [...routerScript(network), ...ownFilesScript(view)].join("\n");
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

/**
 * Returns the commands that put the node's files and tools at their usual paths in its container,
 * for `docker compose exec`.
 */
function ownFilesScript(view: NodeView): string[] {
  const { root } = view.paths;
  const mounts = KUBERNETES_DIRECTORIES.flatMap((directory) => [
    `mkdir -p ${directory}`,
    // The cluster's state is in /var/lib, which the node's own would hide. If the volume is shared
    // with the host, no mount may reach that.
    `mount --bind ${shellQuote(root + directory)} /mnt`,
    "mount --make-private /mnt",
    ...sharedEntries(view)
      .filter((path) => isWithin(path, directory))
      .map(
        (path) =>
          `mount --rbind ${shellQuote(path)} ${shellQuote(`/mnt${path.slice(directory.length)}`)}`,
      ),
    `mount --move /mnt ${directory}`,
  ]);

  const links = LINKED_FILES.map(
    (path) => `mkdir -p ${dirname(path)} && ln -sfT ${shellQuote(root + path)} ${path}`,
  );
  return [
    "mkdir -p /mnt",
    ...mounts,
    ...links,
    `ln -sf ${shellQuote(root)}/usr/local/bin/* /usr/local/bin`,
  ];
}
