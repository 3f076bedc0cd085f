import { once } from "node:events";
import { type Clock, joinHostPort } from "@flotilla/base";
import { type ClusterSpec, nodeAddress, type PortMapping } from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import { forwardDatagrams } from "@flotilla/forwarding/udp-tunnel.ts";

interface Listener {
  close(): void;
}

/** Forwards host ports to node ports, for `extraPortMappings` in a cluster file. */
export class PortMappings {
  private readonly servers = new Map<string, Listener>();
  private readonly forwardSocket: string;
  private readonly clock: Clock;

  constructor(forwardSocket: string, clock: Clock) {
    this.forwardSocket = forwardSocket;
    this.clock = clock;
  }

  /** Listens on the ports in the spec and closes all others. @throws Error that names a port that can't be bound */
  async set(spec: ClusterSpec): Promise<void> {
    const desired = new Map(
      spec.nodes.flatMap((node) => (node.ports ?? []).map((port) => [`${JSON.stringify(port)} ${node.address}`, { node, port }])),
    );
    for (const [key, server] of this.servers) {
      if (desired.has(key)) continue;
      server.close();
      this.servers.delete(key);
    }
    for (const [key, { node, port }] of desired) {
      if (this.servers.has(key)) continue;
      const server = await this.listen(port, joinHostPort(nodeAddress(spec, node), port.targetPort)).catch((error: Error) => {
        throw new Error(`port ${port.hostPort} for ${node.name} can't be bound on ${port.listenAddress}: ${error.message}`, {
          cause: error,
        });
      });
      this.servers.set(key, server);
    }
  }

  close(): void {
    for (const server of this.servers.values()) server.close();
    this.servers.clear();
  }

  private async listen({ hostPort, listenAddress, protocol }: PortMapping, target: string): Promise<Listener> {
    const server =
      protocol === "UDP"
        ? forwardDatagrams(this.clock, this.forwardSocket, listenAddress, target).bind(hostPort, listenAddress)
        : forwardServer(this.forwardSocket, () => [target]).listen(hostPort, listenAddress);
    try {
      await once(server, "listening");
      return server;
    } catch (error) {
      server.close();
      throw error;
    }
  }
}
