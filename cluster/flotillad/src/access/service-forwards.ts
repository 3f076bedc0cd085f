import type { AddressInfo, Server } from "node:net";
import { isNotFound, type Service, Services } from "@flotilla/api";
import { type Clock, hasErrorCode, joinHostPort, type Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { forwardServer } from "@flotilla/forwarding/tunnel.ts";
import type { Forward, ServicePort } from "../config/index.ts";
import { ServiceTargets } from "./service-targets.ts";

export class ServiceError extends Error {
  override name = "ServiceError";
}

interface ServiceForwardsDeps {
  log: Logger;
  clock: Clock;
  /** Returns the IP address of the first node that is running. */
  findNodeAddress: () => string | undefined;
}

/** The target of a forwarded port: a node port, or the port of a Service that has none. */
type Target = { nodePort: number } | { inside: ServicePort };

/**
 * Forwards host ports to Services, for `flotilla service NAME --url`. Node ports are preferred,
 * because every node serves them. The ports stay open while the cluster runs, and are reopened when
 * it restarts.
 */
export class ServiceForwards {
  private readonly servers = new Map<string, { server: Server; forward: Forward }>();
  private readonly forwardSocket: string;
  private readonly client: () => ApiClient;
  private readonly log: Logger;
  private readonly clock: Clock;
  private readonly findNodeAddress: () => string | undefined;

  constructor(forwardSocket: string, client: () => ApiClient, deps: ServiceForwardsDeps) {
    this.forwardSocket = forwardSocket;
    this.client = client;
    this.log = deps.log;
    this.clock = deps.clock;
    this.findNodeAddress = deps.findNodeAddress;
  }

  /**
   * Returns a URL on the host for each TCP port of a Service. Port 443 is assumed to be https.
   * @throws ServiceError
   */
  async urls(namespace: string, name: string): Promise<string[]> {
    const service = await this.client()
      .get(Services, name, { namespace })
      .catch((error) => {
        if (isNotFound(error)) {
          throw new ServiceError(`there is no service "${name}" in namespace "${namespace}"`, {
            cause: error,
          });
        }
        throw error;
      });
    const ports = listTcpPorts(service);
    return Promise.all(
      ports.map(
        async ({ port, target }) =>
          `${port === 443 ? "https" : "http"}://127.0.0.1:${await this.open(target)}`,
      ),
    );
  }

  list(): Forward[] {
    return [...this.servers.values()].map(({ forward }) => forward);
  }

  async restore(forwards: readonly Forward[]): Promise<void> {
    for (const { port, ...target } of forwards) {
      await this.open(target as Target, port).catch((error) =>
        this.log.warn("could not reopen a forwarded port", { port, error }),
      );
    }
  }

  close(): void {
    for (const { server } of this.servers.values()) server.close();
    this.servers.clear();
  }

  /**
   * Listens on a host port: `preferredPort` (by default the node port's number), or an ephemeral
   * port if that is in use.
   */
  private async open(
    target: Target,
    preferredPort = "nodePort" in target ? target.nodePort : 0,
  ): Promise<number> {
    const key = JSON.stringify(target);
    const existing = this.servers.get(key);
    if (existing) return existing.forward.port;
    const server = forwardServer(this.forwardSocket, this.createPicker(target));
    const port = await listen(server, preferredPort).catch((error) => {
      if (!hasErrorCode(error, "EADDRINUSE", "EACCES")) throw error;
      return listen(server, 0);
    });
    this.servers.set(key, { server, forward: { port, ...target } });
    return port;
  }

  private createPicker(target: Target): () => Promise<string | undefined> {
    if ("inside" in target) {
      const targets = new ServiceTargets(target.inside, this.client, this.clock);
      return () => targets.next();
    }

    return async () => {
      const address = this.findNodeAddress();
      return address && joinHostPort(address, target.nodePort);
    };
  }
}

/**
 * Returns the TCP ports of a Service with their targets.
 * @throws ServiceError if there are none
 */
function listTcpPorts({ metadata, spec }: Service): { port: number; target: Target }[] {
  const { name = "", namespace = "" } = metadata;
  if (spec?.type === "ExternalName") {
    throw new ServiceError(
      `service "${name}" is an ExternalName for ${spec.externalName}; it has no endpoints in this cluster`,
    );
  }
  const ports = (spec?.ports ?? []).filter(({ protocol }) => (protocol ?? "TCP") === "TCP");
  if (ports.length === 0) throw new ServiceError(`service "${name}" has no TCP port`);

  const isOnAllNodes = spec?.externalTrafficPolicy !== "Local";
  return ports.map(({ port, nodePort }) => ({
    port,
    target: nodePort && isOnAllNodes ? { nodePort } : { inside: { namespace, name, port } },
  }));
}

function listen(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, "127.0.0.1", () => {
      server.off("error", reject);
      resolve((server.address() as AddressInfo).port);
    });
  });
}
