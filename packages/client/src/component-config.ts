import type { ClientOptions } from "./create-client.ts";
import type { ClientConfig } from "./kubeconfig.ts";
import { createNodeHttp2 } from "./rest/node-http2.ts";

/**
 * The port of flotilla.api.v1 on the load balancer. It isn't the API servers' 6444, which users
 * often choose as the API port of a second cluster. In a container, the two would collide.
 */
export const LOAD_BALANCER_GRPC_PORT = 10_443;

export const API_FAILOVER_FLAG = {
  "api-failover": {
    type: "bool",
    default: false,
    help: "Switch between API servers, and retry sooner than client-go. Upstream has no such flag.",
  },
} as const;

/** Returns the configuration with which a component fails and recovers as upstream's does. */
export function configureComponent(
  config: ClientConfig,
  flags: { "api-failover": boolean },
  { isClusterStarting = false }: { isClusterStarting?: boolean },
): ClientOptions {
  if (flags["api-failover"]) return config;

  const { hostname, protocol } = new URL(config.server);
  const address =
    config.grpcServers.find((each) => each.startsWith(`${hostname}:`)) ??
    `${hostname}:${LOAD_BALANCER_GRPC_PORT}`;
  return {
    ...config,
    followsClientGo: true,
    isClusterStarting,
    // All requests share one connection, so they stay with one API server.
    ...(protocol === "https:" && { createHttp: createNodeHttp2 }),
    grpcServers: config.grpcServers.length > 0 ? [address] : [],
  };
}
