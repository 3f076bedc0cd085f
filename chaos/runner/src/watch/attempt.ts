import type { ApiClient } from "@flotilla/client";
import type { createNodeHttp } from "@flotilla/client/rest/node-http.ts";

/** Does one request or check. Rejects with the reason if it failed. */
export type Attempt = (signal: AbortSignal) => Promise<void>;

export interface RequestPorts {
  api: ApiClient;
  /** Opens another connection to the API. The load balancer may lead it to another server. */
  connectApi: () => ApiClient;
  /** Opens connections to an HTTP server. */
  connectHttp: typeof createNodeHttp;
  /** Addresses on this machine at which a service answers, one for each of its ports. */
  serviceUrls: (namespace: string, name: string) => Promise<string[]>;
  /** Returns a unix socket that leads to an address inside of the cluster's network, such as "10.96.0.10:53". */
  reach: (address: string) => Promise<string>;
  /** Reads the log of a container. */
  readLog: (namespace: string, pod: string, container: string) => Promise<string>;
  /** Environment of commands. */
  env: Record<string, string>;
}
