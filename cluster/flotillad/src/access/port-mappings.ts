import type { Server } from "node:net";
import { joinHostPort } from "@flotilla/base";
import { type ClusterSpec, nodeAddress, type PortMapping } from "@flotilla/cluster-spec";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";

/** Forwards host ports to node ports, for `extraPortMappings` in a cluster file. */
export class PortMappings {
  private readonly servers = new Map<string, Server>();
  private readonly forwardSocket: string;

  constructor(forwardSocket: string) {
    this.forwardSocket = forwardSocket;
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
      const server = forwardServer(this.forwardSocket, () => [joinHostPort(nodeAddress(spec, node), port.targetPort)]);
      await listen(server, port).catch((error) => {
        throw new Error(`port ${port.hostPort} for ${node.name} can't be bound on ${port.listenAddress}: ${(error as Error).message}`, {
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
}

function listen(server: Server, { hostPort, listenAddress }: PortMapping): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(hostPort, listenAddress, () => {
      server.off("error", reject);
      resolve();
    });
  });
}
