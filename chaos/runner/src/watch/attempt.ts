import type { ApiClient } from "@flotilla/client";
import type { ServedKind } from "@flotilla/client/rest/discovery.ts";
import type { createHttpConnection } from "./http-connection.ts";

/** Does one request or check. Rejects with the reason if it failed. */
export interface Attempt {
  (signal: AbortSignal): Promise<void>;
  /** For a workload's client, the name of the operation that it has begun last. */
  operation?: string;
}

/** A request for a container's log, with the fields of PodLogOptions. */
export interface LogRequest {
  namespace: string;
  pod: string;
  container: string;
  previous: boolean;
  follow: boolean;
  sinceTime: string;
}

export interface RequestDeps {
  api: ApiClient;
  /** Opens another API connection, which the load balancer may route to another server. */
  connectApi: () => ApiClient;
  /** Returns the kinds that the API serves, custom ones included. */
  discoverKinds: () => Promise<ServedKind[]>;
  connectHttp: typeof createHttpConnection;
  /** The URLs at which a Service is reachable from the host, one per port. */
  serviceUrls: (namespace: string, name: string) => Promise<string[]>;
  /**
   * Returns a Unix socket that forwards to an address in the cluster network, such as
   * "10.96.0.10:53".
   */
  openTunnel: (address: string) => Promise<string>;
  /** Reads the log of a container, or its last 10 MiB. */
  readLog: (
    namespace: string,
    pod: string,
    container: string,
    options?: { previous: boolean },
  ) => Promise<string>;
  /** Reads the log of a container with timestamps, until it ends or `signal` aborts. */
  streamLog: (request: LogRequest, signal: AbortSignal) => Promise<AsyncIterable<Uint8Array>>;
  /** Returns a new value for `{{id}}` in a request. */
  createId: () => string;
  /** Called when a request with such an ID has succeeded. */
  onAcknowledged?: ((id: string) => void) | undefined;
  /** Environment of commands. */
  env: Record<string, string>;
}

/** Makes the attempts of one load or probe, on connections that it keeps until it is closed. */
export interface Client {
  attempt: Attempt;
  close: () => void;
}
