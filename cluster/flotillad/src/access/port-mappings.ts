import { once } from "node:events";
import { type Clock, joinHostPort } from "@flotilla/base";
import {
  type ClusterSpec,
  type NodeSpec,
  nodeAddress,
  type PortMapping,
} from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { forwardDatagrams } from "@flotilla/forwarding/udp-tunnel.ts";

interface Listener {
  close(): void;
}

/** A mapping without a node leads to the first node that is running. */
interface Mapping {
  port: PortMapping;
  node?: NodeSpec;
}

interface PortMappingsDeps {
  clock: Clock;
  bindAddress: string;
}

/**
 * Forwards host ports to node ports, for `extraPortMappings` in a cluster file and for
 * `--node-ports`.
 */
export class PortMappings {
  private readonly servers = new Map<string, Listener>();
  private readonly forwardSocket: string;
  private readonly deps: PortMappingsDeps;
  private readonly listRunningNodes: () => NodeSpec[];

  constructor(forwardSocket: string, deps: PortMappingsDeps, listRunningNodes: () => NodeSpec[]) {
    this.forwardSocket = forwardSocket;
    this.deps = deps;
    this.listRunningNodes = listRunningNodes;
  }

  /**
   * Listens on the ports in the spec and closes all others.
   * @throws Error that names a port that can't be bound
   */
  async set(spec: ClusterSpec): Promise<void> {
    const mappings: Mapping[] = [
      ...spec.nodes.flatMap((node) => (node.ports ?? []).map((port) => ({ node, port }))),
      ...(spec.nodePorts ?? []).map((port) => ({
        port: { hostPort: port, targetPort: port, listenAddress: this.deps.bindAddress },
      })),
    ];
    const desired = new Map(
      mappings.map((mapping) => [JSON.stringify([mapping.port, mapping.node?.address]), mapping]),
    );

    for (const [key, server] of this.servers) {
      if (desired.has(key)) continue;
      server.close();
      this.servers.delete(key);
    }
    for (const [key, { node, port }] of desired) {
      if (this.servers.has(key)) continue;
      const server = await this.listen(spec, { node, port }).catch((error: Error) => {
        throw new Error(
          `port ${port.hostPort} for ${node?.name ?? "--node-ports"} can't be bound on ${port.listenAddress}: ${error.message}`,
          {
            cause: error,
          },
        );
      });
      this.servers.set(key, server);
    }
  }

  close(): void {
    for (const server of this.servers.values()) server.close();
    this.servers.clear();
  }

  private async listen(spec: ClusterSpec, { node, port }: Mapping): Promise<Listener> {
    const { hostPort, listenAddress, protocol, targetPort } = port;
    const toTarget = (each: NodeSpec) => joinHostPort(nodeAddress(spec, each), targetPort);
    const pickTarget = () => (node ? [node] : this.listRunningNodes()).map(toTarget)[0];

    const server =
      node && protocol === "UDP"
        ? forwardDatagrams(this.deps.clock, this.forwardSocket, listenAddress, toTarget(node)).bind(
            hostPort,
            listenAddress,
          )
        : forwardServer(this.forwardSocket, pickTarget).listen(hostPort, listenAddress);
    try {
      await once(server, "listening");
      return server;
    } catch (error) {
      server.close();
      throw error;
    }
  }
}
