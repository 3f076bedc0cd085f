import { type Enter, runInline, type SimNetwork } from "@flotilla/etcd/virtual";
import type { Connection, ConnectionEvents } from "@flotilla/rpc/transport";

/** Says why something can't be reached, in the words of Linux. */
export class NetworkError extends Error {
  override name = "NetworkError";
}

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface HttpAnswer {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

/** What listens on a port. It understands at least one protocol. */
export interface Server {
  http?(request: HttpRequest, client: string): HttpAnswer | Promise<HttpAnswer>;
  /** A protocol whose messages are words, such as that of Redis. */
  words?(words: readonly string[], client: string): string | Promise<string>;
  /** The address in the network of components at which the same server takes gRPC calls. */
  readonly grpc?: string;
}

/** Where a pod is. */
export interface Place {
  readonly address: string;
  readonly node: string;
  /** Runs code of the pod's containers. If their machine is paused, the code runs later. */
  readonly enter: Enter;
}

/** Leads connections to Services. */
export interface ServiceRoutes {
  /** Returns "IP:PORT" of an endpoint, "none" if the Service has none, or undefined if this is no address of a Service. */
  endpointOf(client: Place, address: string, port: number): string | "none" | undefined;
  /** Whether the cluster's NetworkPolicies allow a connection to "IP:PORT". */
  allows(client: Place, endpoint: string): boolean;
}

/** The address by which faults cut the connections between the pods of two machines. */
export const podsUrl = (node: string): string => `http://pods-${node}`;

/** The network between pods. A connection passes the same cuts and delays as those of the cluster's components. */
export class PodNetwork {
  /** That of the cluster's components, which is below this one. */
  readonly components: SimNetwork;
  private readonly services: ServiceRoutes;
  private readonly places = new Map<string, Place>();
  private readonly servers = new Map<string, { readonly place: Place; readonly server: Server }>();

  constructor(network: SimNetwork, services: ServiceRoutes) {
    this.components = network;
    this.services = services;
  }

  join(place: Place): void {
    this.places.set(place.address, place);
  }

  leave({ address }: Place): void {
    this.places.delete(address);
    for (const key of this.servers.keys()) if (key.startsWith(`${address}:`)) this.servers.delete(key);
  }

  /** Answers at a port until the returned function is called. @throws NetworkError if the port is in use */
  listen(place: Place, port: number, server: Server): () => void {
    const key = `${place.address}:${port}`;
    if (this.servers.has(key)) throw new NetworkError("Address already in use");
    const entry = { place, server };
    this.servers.set(key, entry);
    return () => {
      if (this.servers.get(key) === entry) this.servers.delete(key);
    };
  }

  /**
   * Connects to an address, and lets the server there do something. The result comes back the same way.
   * @throws NetworkError if nobody answers, after the time-out at the latest
   */
  async reach<T>(client: Place, address: string, port: number, use: (server: Server, client: string) => T | Promise<T>): Promise<T> {
    const isOwn = address.startsWith("127.") || address === "localhost";
    const wanted = isOwn ? client.address : address;
    const endpoint = this.services.endpointOf(client, wanted, port) ?? `${wanted}:${port}`;
    const found = this.servers.get(endpoint);
    const place = found?.place ?? this.places.get(endpoint.split(":")[0]!);
    if (endpoint !== "none" && (!place || !this.services.allows(client, endpoint))) return this.silence();
    return new Promise<T>((resolve, reject) => {
      const lost = () => reject(new NetworkError("Connection timed out"));
      const to = podsUrl(place?.node ?? client.node);
      const wire = this.components.wire(podsUrl(client.node), to, lost, client.enter, place?.enter ?? runInline);
      const refuse = () => reject(new NetworkError("Connection refused"));
      wire.forth(async () => {
        if (!found || this.servers.get(endpoint) !== found) return wire.back(refuse);
        try {
          const result = await use(found.server, client.address);
          wire.back(() => resolve(result));
        } catch (error) {
          wire.back(() => reject(error));
        }
      });
    });
  }

  /** Opens a connection for gRPC calls, as `reach` does. */
  dial(client: Place, address: string, port: number, events: ConnectionEvents): Connection {
    const wanted = address.startsWith("127.") ? client.address : address;
    const endpoint = this.services.endpointOf(client, wanted, port) ?? `${wanted}:${port}`;
    const url = this.servers.get(endpoint)?.server.grpc ?? `http://${endpoint}`;
    return this.components.dial(podsUrl(client.node), url, events, client.enter);
  }

  /** Nothing has this address, so no answer ever comes. */
  private silence(): Promise<never> {
    return new Promise(
      (_, reject) => void this.components.simulator.after(UNREACHABLE_MS, () => reject(new NetworkError("No route to host"))),
    );
  }
}

/** Linux gives up after this time if no machine answers for an address. */
const UNREACHABLE_MS = 3000;
