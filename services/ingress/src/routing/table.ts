import type { HostTable } from "./hosts.ts";
import type { Route } from "./route.ts";
import { findRoute, type RequestAttributes } from "./routes.ts";

/** A certificate chain with its private key, both PEM. */
export interface Certificate {
  cert: string;
  key: string;
}

/**
 * What a port does with requests for some hosts. In the Gateway API this is a listener; Ingresses
 * share one for each port.
 */
export interface Listener {
  /** The sorted routes of each host. */
  routes: HostTable<readonly Route[]>;
}

/** Everything about one port on which the proxy listens. */
export interface Entry {
  port: number;
  /**
   * The port that clients use. It differs from `port`, because the pod can't listen on every
   * Gateway's port 80.
   */
  publicPort: number;
  /** Certificates by host name. If this is undefined, the port speaks plain HTTP. */
  certificates: HostTable<Certificate> | undefined;
  listeners: HostTable<Listener>;
  /** The response to requests without a route. */
  notFound: { code: number; body: string };
}

export interface RoutingTable {
  entries: readonly Entry[];
}

/**
 * Finds a request's route. Only the most specific listener and host are considered, with no
 * fallback to less specific ones.
 */
export function matchRequest(
  entry: Entry,
  host: string,
  request: RequestAttributes,
): Route | undefined {
  const routes = entry.listeners.find(host)?.routes.find(host);
  return routes && findRoute(routes, request);
}
