import type { Clock } from "@flotilla/base";
import {
  type CallOptions,
  Channel,
  Code,
  type Dial,
  hotPathDial,
  isUnsent,
  RpcError,
  type TlsOptions,
  type UnaryMethod,
} from "@flotilla/rpc";
import { ClusterService } from "@flotilla/rpc/etcd";

export interface ClientOptions {
  clock: Clock;
  dial: Dial | undefined;
  endpoints: readonly string[];
  tls: TlsOptions | undefined;
  timeoutMs: number;
  /**
   * How long to wait for a connection to each endpoint. Without it, connecting counts towards
   * `timeoutMs`.
   */
  dialTimeoutMs: number | undefined;
}

/** One client address of a member. */
export interface Endpoint {
  /** The address as specified on the command line, with or without a scheme. */
  address: string;
  channel: Channel;
}

/** A client for the endpoints on the command line. */
export class EtcdClient {
  private readonly options: ClientOptions;
  readonly endpoints: Endpoint[];

  constructor(options: ClientOptions) {
    this.options = options;
    this.endpoints = options.endpoints.map((address) => this.open(address));
  }

  private open(address: string): Endpoint {
    const { clock, tls, dial } = this.options;
    const url = address.includes("://") ? address : `${tls ? "https" : "http"}://${address}`;
    return { address, channel: new Channel(url, { clock, tls, dial: dial ?? hotPathDial }) };
  }

  /**
   * Calls an endpoint, and fails over to the next only if the request was never sent. A request
   * that may have been applied isn't retried.
   * @throws RpcError
   */
  async call<Q, R>(method: UnaryMethod<Q, R>, request: Q, options: CallOptions = {}): Promise<R> {
    for (const [i, { channel }] of this.endpoints.entries()) {
      try {
        return await this.callAt(channel, method, request, options);
      } catch (error) {
        if (!isUnsent(error as Error) || i === this.endpoints.length - 1) throw error;
      }
    }
    throw new RpcError(Code.UNAVAILABLE, "no endpoint is given");
  }

  /**
   * Calls one member.
   * @throws RpcError
   */
  async callAt<Q, R>(
    channel: Channel,
    method: UnaryMethod<Q, R>,
    request: Q,
    options: CallOptions = {},
  ): Promise<R> {
    const { timeoutMs, dialTimeoutMs } = this.options;
    if (dialTimeoutMs !== undefined) await channel.ready(dialTimeoutMs);
    return channel.call(method, request, { timeoutMs, ...options });
  }

  /**
   * Returns the first endpoint that accepts a connection.
   * @throws RpcError
   */
  async connected(): Promise<Channel> {
    for (const [i, { channel }] of this.endpoints.entries()) {
      try {
        await channel.ready(this.options.dialTimeoutMs ?? this.options.timeoutMs);
        return channel;
      } catch (error) {
        if (i === this.endpoints.length - 1) throw error;
      }
    }
    throw new RpcError(Code.UNAVAILABLE, "no endpoint is given");
  }

  /** Returns the configured endpoints or, with `--cluster`, the endpoints of all members. */
  async selectEndpoints(cluster: boolean): Promise<Endpoint[]> {
    if (!cluster) return this.endpoints;
    const { members } = await this.call(ClusterService.memberList, { linearizable: true });
    for (const { channel } of this.endpoints) channel.close();
    const found = members.flatMap(({ clientURLs }) => clientURLs.map((url) => this.open(url)));
    this.endpoints.splice(0, this.endpoints.length, ...found);
    return this.endpoints;
  }

  close(): void {
    for (const { channel } of this.endpoints) channel.close();
  }
}
