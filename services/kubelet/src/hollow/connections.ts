import { type ResourceType, RuntimeClasses, Services } from "@flotilla/api";
import {
  type ApiClient,
  type ClientConfig,
  createClient,
  createInformerFactory,
  type InformerFactory,
  type InformerOptions,
  type ReadFile,
} from "@flotilla/client";
import { bearerToken } from "@flotilla/client/credentials.ts";
import { ServerPool } from "@flotilla/client/grpc/servers.ts";
import { createNodeHttp2 } from "@flotilla/client/rest/node-http2.ts";
import type { BaseDeps } from "@flotilla/process";

/**
 * The number of gRPC connections to each API server. With two watches for each node, they stay far
 * below the limit of streams on a connection.
 */
const CONNECTIONS_PER_SERVER = 2;

export interface Connections {
  /**
   * Returns a client that acts as this node, so that the Node authorizer and NodeRestriction apply.
   */
  getClient(node: string): ApiClient;
  close(): void;
}

/**
 * Connects hollow nodes to the API servers. A certificate and a TLS connection for each would take
 * more CPU time and memory than the rest of the node, so they share a few connections and use
 * impersonation.
 */
export function connect(
  deps: BaseDeps & { readFile: ReadFile },
  kubeconfig: ClientConfig,
): Connections {
  const { grpcServers } = kubeconfig;
  // Each pool prefers another server, which spreads the nodes over all of them.
  const pools = Array.from({ length: grpcServers.length * CONNECTIONS_PER_SERVER }, (_, i) => {
    const first = i % grpcServers.length;
    return new ServerPool(deps, {
      ...kubeconfig,
      grpcServers: [...grpcServers.slice(first), ...grpcServers.slice(0, first)],
    });
  });
  const http =
    pools.length === 0 ? createNodeHttp2(kubeconfig.server, kubeconfig.tls, deps.clock) : undefined;

  const tokens = { current: bearerToken(kubeconfig.credentials, deps), invalidate() {} };
  let clients = 0;

  return {
    getClient(node) {
      const impersonate = { user: `system:node:${node}`, group: "system:nodes" };
      const servers = pools[clients++ % pools.length];
      return createClient(
        { ...deps, http, tokens, servers },
        { ...kubeconfig, userAgent: "kubelet", impersonate },
      );
    },
    close() {
      for (const pool of pools) pool.close();
      http?.close();
    },
  };
}

/**
 * The kinds whose informers are shared. Every kubelet watches all objects of these kinds. Hollow
 * nodes share one copy, since thousands wouldn't fit in memory. Services only become environment
 * variables, which nothing reads and which would slow down the start of each pod, so one of them is
 * enough.
 */
const SHARED_KINDS = new Map<
  ResourceType<unknown>,
  Pick<InformerOptions<unknown>, "namespace" | "fieldSelector">
>([
  [Services, { namespace: "default", fieldSelector: "metadata.name=kubernetes" }],
  [RuntimeClasses, {}],
]);

/**
 * Returns the informers of one node: its own for its Node and its pods, and the `shared` ones for
 * the kinds above.
 */
export function createInformers(
  deps: BaseDeps & { client: ApiClient },
  shared: InformerFactory,
): InformerFactory {
  const own = createInformerFactory({ ...deps, dropManagedFields: true });
  return {
    ...own,
    informer<T>(type: ResourceType<T>, options?: InformerOptions<T>) {
      const filter = SHARED_KINDS.get(type);
      return filter
        ? shared.informer(type, { ...options, ...filter })
        : own.informer(type, options);
    },
  };
}
