import { beforeFirst } from "@flotilla/base";
import type { Attempt } from "@flotilla/dashboard-server/core.ts";
import { type Enter, runInline, type SimNetwork } from "@flotilla/etcd/virtual";
import type { Connection, ConnectionEvents } from "@flotilla/rpc/transport";

/** A connection failure, with Linux's error message. */
export class NetworkError extends Error {
  override name = "NetworkError";
}

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
  /** Reads the rest of a response that has no end, such as a watch, until the signal aborts. */
  stream?(write: (text: string) => void, signal: AbortSignal): Promise<void>;
}

/** A server on a port. It implements at least one protocol. */
export interface Server {
  http?(request: HttpRequest, client: string): HttpResponse | Promise<HttpResponse>;
  /**
   * Handles a request of a protocol whose requests are argument lists, such as the Redis protocol.
   */
  command?(words: readonly string[], client: string): string | Promise<string>;
  /** The URL on the components' network at which this server accepts gRPC calls. */
  readonly grpc?: string;
}

/** A pod's IP address and node. */
export interface PodEndpoint {
  readonly address: string;
  readonly node: string;
  /** Runs code in the pod's containers. While the node is paused, the code is deferred. */
  readonly enter: Enter;
}

/** The user's host, which is outside the cluster. */
export const OUTSIDE: PodEndpoint = { address: "172.30.0.1", node: "outside", enter: runInline };

/** Routes connections to Services. */
export interface ServiceRoutes {
  /**
   * Returns an endpoint as "IP:PORT", "none" if the Service has no endpoints, or undefined if the
   * address isn't a Service's.
   */
  findEndpoint(client: PodEndpoint, address: string, port: number): string | "none" | undefined;
  /** Returns whether the cluster's NetworkPolicies allow a connection to "IP:PORT". */
  allows(client: PodEndpoint, endpoint: string): boolean;
}

/** Returns the URL that identifies a node's pod traffic in network partitions. */
export const podsUrl = (node: string): string => `http://pods-${node}`;

/**
 * The only hosts of the simulated Internet, because tutorials ping them. They have no open ports.
 */
const PUBLIC_RESOLVERS = ["8.8.8.8", "8.8.4.4", "1.1.1.1", "1.0.0.1"];
const INTERNET = { node: "internet", enter: runInline };

/**
 * The pod network. Its connections are subject to the same partitions and latency as connections
 * between the cluster's components.
 */
export class PodNetwork {
  /** The underlying network of the cluster's components. */
  readonly components: SimNetwork;
  /** Called when a connection is accepted or fails. */
  onAttempt: (attempt: Attempt) => void = () => {};
  private readonly services: ServiceRoutes;
  private readonly endpoints = new Map<string, PodEndpoint>();
  private readonly servers = new Map<
    string,
    { readonly pod: PodEndpoint; readonly server: Server }
  >();

  constructor(network: SimNetwork, services: ServiceRoutes) {
    this.components = network;
    this.services = services;
  }

  join(pod: PodEndpoint): void {
    this.endpoints.set(pod.address, pod);
  }

  leave({ address }: PodEndpoint): void {
    this.endpoints.delete(address);
    for (const key of this.servers.keys()) {
      if (key.startsWith(`${address}:`)) this.servers.delete(key);
    }
  }

  /**
   * Listens on a port until the returned function is called.
   * @throws NetworkError if the port is in use
   */
  listen(pod: PodEndpoint, port: number, server: Server): () => void {
    const key = `${pod.address}:${port}`;
    if (this.servers.has(key)) throw new NetworkError("Address already in use");
    const entry = { pod, server };
    this.servers.set(key, entry);
    return () => {
      if (this.servers.get(key) === entry) this.servers.delete(key);
    };
  }

  /**
   * Connects to an address and calls `use` with the server there. The result travels back over the
   * same connection.
   * @throws NetworkError if the connection is refused or times out
   */
  async reach<T>(
    client: PodEndpoint,
    address: string,
    port: number,
    use: (server: Server, client: string) => T | Promise<T>,
  ): Promise<T> {
    const isLoopback = address.startsWith("127.") || address === "localhost";
    const destination = isLoopback ? client.address : address;
    const endpoint =
      this.services.findEndpoint(client, destination, port) ?? `${destination}:${port}`;
    const found = this.servers.get(endpoint);
    const pod = found?.pod ?? this.endpoints.get(beforeFirst(endpoint, ":"));

    const report = ({ isAccepted }: { isAccepted: boolean }) =>
      this.onAttempt({ client: client.address, destination, isAccepted });

    if (endpoint !== "none" && !(pod && this.services.allows(client, endpoint))) {
      report({ isAccepted: false });
      return this.failLater(pod ? "Connection timed out" : "No route to host");
    }

    return new Promise<T>((resolve, reject) => {
      const fail = (message: string) => {
        report({ isAccepted: false });
        reject(new NetworkError(message));
      };
      const lost = () => fail("Connection timed out");
      const to = podsUrl(pod?.node ?? client.node);
      const wire = this.components.wire(
        podsUrl(client.node),
        to,
        lost,
        client.enter,
        pod?.enter ?? runInline,
      );
      const refuse = () => fail("Connection refused");

      wire.toServer(async () => {
        if (!found || this.servers.get(endpoint) !== found) return wire.toClient(refuse);
        report({ isAccepted: true });
        try {
          const result = await use(found.server, client.address);
          wire.toClient(() => resolve(result));
        } catch (error) {
          wire.toClient(() => reject(error));
        }
      });
    });
  }

  /**
   * Sends an ICMP echo request, and calls `onReply` if it is answered. As with kube-proxy's
   * iptables mode, Service IPs never answer.
   */
  ping(client: PodEndpoint, address: string, onReply: () => void): void {
    const isLocal = address.startsWith("127.") || address === client.address;
    const host = isLocal
      ? client
      : (this.endpoints.get(address) ??
        (PUBLIC_RESOLVERS.includes(address) ? INTERNET : undefined));
    // ICMP has no ports, so only policy rules without ports allow it.
    if (!host || !(isLocal || this.services.allows(client, `${address}:0`))) return;
    const wire = this.components.wire(
      podsUrl(client.node),
      podsUrl(host.node),
      () => {},
      client.enter,
      host.enter,
    );
    wire.toServer(() => wire.toClient(onReply));
  }

  /** Opens a connection for gRPC calls, as `reach` does. */
  dial(client: PodEndpoint, address: string, port: number, events: ConnectionEvents): Connection {
    const destination = address.startsWith("127.") ? client.address : address;
    const endpoint =
      this.services.findEndpoint(client, destination, port) ?? `${destination}:${port}`;
    const url = this.servers.get(endpoint)?.server.grpc ?? `http://${endpoint}`;
    return this.components.dial(podsUrl(client.node), url, events, client.enter);
  }

  /** Fails a connection whose packets get no reply. */
  private failLater(message: string): Promise<never> {
    return new Promise(
      (_, reject) =>
        void this.components.simulator.after(UNREACHABLE_MS, () =>
          reject(new NetworkError(message)),
        ),
    );
  }
}

/** How long Linux takes to report an unreachable host. */
const UNREACHABLE_MS = 3000;
