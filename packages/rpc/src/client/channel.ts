import type { Clock, Tracer } from "@flotilla/base";
import { frame } from "../message-frames.ts";
import type { ClientStreamMethod, ServerStreamMethod, UnaryMethod } from "../method.ts";
import { Code, RpcError } from "../rpc-error.ts";
import { type CallEvents, type CallHead, noResponseError } from "./call.ts";
import { grpcJsDial } from "./grpc-js-connection.ts";
import { type KeepaliveOptions, keepAlive } from "./keepalive.ts";
import { toAsyncGenerator } from "./queued.ts";
import type { TlsOptions } from "./socket.ts";
import { type Connection, type Dial, type OpenStream, UnsentError } from "./stream.ts";

export interface ChannelOptions {
  readonly clock: Clock;
  readonly tls?: TlsOptions | undefined;
  readonly userAgent?: string | undefined;
  /** Sends keepalive pings to detect dead peers. */
  readonly keepalive?: KeepaliveOptions;
  /** Whether a call that times out closes a connection that was silent meanwhile. Default: true. */
  readonly closeAfterTimeout?: boolean;
  /**
   * Opens the connections. By default grpc-js does; etcd and flotilla.api.v1 are called through
   * `hotPathDial`.
   */
  readonly dial?: Dial | undefined;
  /** Unary calls within a sampled span get a span of their own, which the server can continue. */
  readonly tracer?: Tracer | undefined;
}

export interface CallOptions {
  /** After this time the call fails with DEADLINE_EXCEEDED. */
  timeoutMs?: number;
  /** Value of the authorization header, such as "Bearer …". */
  authorization?: string | undefined;
  /** Replaces the channel's user agent, for callers that share a channel. */
  userAgent?: string | undefined;
  /** The Impersonate-* headers of the Kubernetes API, in lower case. */
  impersonation?: Readonly<Record<string, string>> | undefined;
  /** Further headers, in lower case. */
  metadata?: Readonly<Record<string, string>> | undefined;
  /** Aborting this signal fails the call with CANCELLED. */
  signal?: AbortSignal | undefined;
}

/** The sending side of a stream. */
export interface RequestStream<Q> {
  write(request: Q): void;
  cancel(): void;
}

interface Dialed {
  readonly connection: Connection;
  /** Resolves when the connection is established, and rejects if it cannot be made. */
  readonly ready: PromiseWithResolvers<void>;
}

/**
 * Bounds the cache of heads. Hollow nodes need one for each method and each of up to 8,192 users on
 * one channel.
 */
const MAX_HEADS = 65_536;
/**
 * The header grpc-timeout has at most eight digits. Longer timeouts are only enforced by the
 * client.
 */
const MAX_SENT_TIMEOUT_MS = 99_999_999;

/**
 * Makes calls to one gRPC server over a single HTTP/2 connection, which is opened when a call needs
 * it. If the connection breaks, its calls fail with UNAVAILABLE immediately, and the next call
 * opens a new one. There is no load balancing, and calls aren't retried.
 */
export class Channel {
  private readonly target: string;
  private readonly options: ChannelOptions;
  private readonly heads = new Map<string, CallHead>();
  private dialed: Dialed | undefined;

  /** @param target "https://host:port", "http://host:port" or "unix:///path" */
  constructor(target: string, options: ChannelOptions) {
    this.target = target;
    this.options = options;
  }

  /**
   * Sends one request and returns the one response.
   * @throws RpcError
   */
  call<Q, R>(method: UnaryMethod<Q, R>, request: Q, options: CallOptions = {}): Promise<R> {
    const { tracer } = this.options;
    return tracer
      ? this.callInSpan(tracer, method, request, options)
      : this.callUnary(method, request, options);
  }

  private callInSpan<Q, R>(
    tracer: Tracer,
    method: UnaryMethod<Q, R>,
    request: Q,
    options: CallOptions,
  ): Promise<R> {
    const attributes = { "rpc.system": "grpc", "server.address": this.target };
    return tracer.child(method.path.slice(1), { kind: "client", attributes }, () =>
      this.callUnary(method, request, options, tracer.traceparent()),
    );
  }

  private callUnary<Q, R>(
    method: UnaryMethod<Q, R>,
    request: Q,
    options: CallOptions,
    traceparent?: string,
  ): Promise<R> {
    return new Promise((resolve, reject) => {
      let result: { response: R } | undefined;
      const events: CallEvents = {
        onMessage: (bytes) => {
          result = { response: method.responseDeserialize(bytes) };
        },
        onClose: (error) =>
          result && !error ? resolve(result.response) : reject(error ?? noResponseError()),
      };
      this.start(method, options, events, traceparent).write(
        frame(method.requestSerialize(request)),
        true,
      );
    });
  }

  /**
   * Yields the responses of a server-streaming call. Breaking out of the loop cancels the call.
   * @throws RpcError
   */
  replies<Q, R>(
    method: Omit<ServerStreamMethod<Q, R>, "responseSerialize">,
    request: Q,
    options: CallOptions = {},
  ): AsyncGenerator<R, void> {
    return toAsyncGenerator((events) => {
      const stream = this.start(method, options, {
        onMessage: (bytes) => events.onMessage(method.responseDeserialize(bytes)),
        onClose: events.onClose,
      });
      stream.write(frame(method.requestSerialize(request)), true);
      return stream;
    });
  }

  /**
   * Opens a bidirectional stream. `onClose` is called once when it terminates, unless the caller
   * cancels it.
   */
  stream<Q, R>(
    method: ClientStreamMethod<Q, R>,
    message: (response: R) => void,
    onClose: (error: RpcError) => void,
    options: Pick<CallOptions, "metadata"> = {},
  ): RequestStream<Q> {
    let canceled = false;
    const stream = this.start(method, options, {
      onMessage: (bytes) => void (canceled || message(method.responseDeserialize(bytes))),
      onClose: (error) =>
        void (
          canceled || onClose(error ?? new RpcError(Code.UNAVAILABLE, "the peer ended the stream"))
        ),
    });
    return {
      write: (request) => stream.write(frame(method.requestSerialize(request)), false),
      cancel: () => {
        canceled = true;
        stream.cancel();
      },
    };
  }

  /**
   * Resolves when the connection is established.
   * @throws RpcError after at most `timeoutMs`. `isUnsent` is true for it
   */
  async ready(timeoutMs: number): Promise<void> {
    const { connection, ready } = this.connected();
    if (connection.established) return;
    const timer = this.options.clock.setTimeout(
      () => connection.close(new Error(`no response within ${timeoutMs} ms`)),
      timeoutMs,
    );
    await ready.promise.finally(() => timer.cancel());
  }

  close(): void {
    this.dialed?.connection.close();
  }

  private start(
    method: { path: string },
    options: CallOptions,
    events: CallEvents,
    traceparent?: string,
  ): OpenStream {
    const { connection } = this.connected();
    const { timeoutMs, signal } = options;

    const cached = this.buildHead(method.path, options);
    const extra =
      traceparent === undefined ? options.metadata : { ...options.metadata, traceparent };
    const head = extra ? { path: cached.path, metadata: { ...cached.metadata, ...extra } } : cached;
    if (timeoutMs === undefined && !signal) return connection.call(head, events);

    const activityCount = connection.activityCount;
    let deadlineError: RpcError | undefined;
    const stream = connection.call(head, {
      onMessage: events.onMessage,
      onClose: (error) => {
        timer?.cancel();
        signal?.removeEventListener("abort", abort);
        events.onClose(deadlineError ?? error);
      },
    });

    const abort = () => stream.cancel();
    const expire = () => {
      deadlineError = new RpcError(Code.DEADLINE_EXCEEDED, `no response within ${timeoutMs} ms`);
      stream.cancel();
      if (this.options.closeAfterTimeout === false) return;
      // If the connection has received nothing since the call started, the peer may be dead, so
      // later calls get a new connection.
      // A local peer can't vanish without closing its socket, but a Unix socket with TLS is a
      // tunnel to another node.
      const isLocal = this.target.startsWith("unix:") && !this.options.tls;
      if (connection.activityCount === activityCount && !isLocal) connection.close(deadlineError);
    };
    const timer =
      timeoutMs === undefined ? undefined : this.options.clock.setTimeout(expire, timeoutMs);

    signal?.addEventListener("abort", abort, { once: true });
    if (signal?.aborted) abort();
    return stream;
  }

  /**
   * Returns the head of a call. Callers use few different timeouts, so heads are cached, and with
   * them their encoding.
   */
  private buildHead(path: string, options: CallOptions): CallHead {
    const { timeoutMs, authorization = "", userAgent = this.options.userAgent } = options;
    const timeout =
      timeoutMs === undefined || timeoutMs > MAX_SENT_TIMEOUT_MS ? "" : `${Math.ceil(timeoutMs)}m`;
    const key = `${path} ${timeout} ${authorization} ${userAgent} ${options.impersonation ? Object.values(options.impersonation) : ""}`;
    let head = this.heads.get(key);
    if (!head) {
      const metadata: Record<string, string> = { ...options.impersonation };
      if (timeout !== "") metadata["grpc-timeout"] = timeout;
      if (userAgent !== undefined) metadata["user-agent"] = userAgent;
      if (authorization !== "") metadata["authorization"] = authorization;
      head = { path, metadata };
      if (this.heads.size >= MAX_HEADS) this.heads.clear();
      this.heads.set(key, head);
    }
    return head;
  }

  private connected(): Dialed {
    if (this.dialed?.connection.usable) return this.dialed;
    const { clock, tls, keepalive, dial = grpcJsDial() } = this.options;
    const ready = Promise.withResolvers<void>();
    // Only `ready` awaits this promise. Calls get the connection's error through their stream.
    ready.promise.catch(() => {});
    let stopKeepalive = () => {};
    const connection = dial(this.target, tls, {
      onReady: () => {
        if (keepalive) stopKeepalive = keepAlive(connection, clock, keepalive);
        ready.resolve();
      },
      onShutdown: (error) => {
        stopKeepalive();
        ready.reject(
          new RpcError(Code.UNAVAILABLE, error.message, {}, { cause: new UnsentError(error) }),
        );
      },
    });
    this.dialed = { connection, ready };
    return this.dialed;
  }
}
