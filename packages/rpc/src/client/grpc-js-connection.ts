import { isIP, type Socket } from "node:net";
import type * as grpc from "@grpc/grpc-js";
import { type GrpcJs, loadGrpcJs } from "../grpc-js/load.ts";
import { fromGrpcJs } from "../grpc-js/metadata.ts";
import { frame } from "../message-frames.ts";
import { Code, RpcError } from "../rpc-error.ts";
import { shortPath } from "../unix-path.ts";
import { type CallEvents, type CallHead, MAX_RESPONSE_BYTES } from "./call.ts";
import { GrpcJsCall } from "./grpc-js-call.ts";
import { getHost, getPort, isSecure, parseTarget, startTls, type TlsOptions } from "./socket.ts";
import {
  type Connection,
  type ConnectionEvents,
  type Dial,
  type OpenStream,
  UnsentError,
} from "./stream.ts";

const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  // By default, all clients of an address share one connection and its reconnect backoff.
  "grpc.use_local_subchannel_pool": 1,
  "grpc.enable_retries": 0,
  "grpc.enable_channelz": 0,
  "grpc.enable_http_proxy": 0,
  "grpc.service_config_disable_resolution": 1,
};

/**
 * grpc-js has no API for HTTP/2 pings. Any status from this call proves liveness, even
 * UNIMPLEMENTED.
 */
const PING: CallHead = { path: "/grpc.health.v1.Health/Check", metadata: {} };

/**
 * grpc-js's texts for calls that ended without a status from the server. It reports them as
 * UNAVAILABLE, CANCELLED or INTERNAL, depending on timing, while callers need to know that the
 * server is unavailable, and whether it may have seen the request.
 */
const NOT_PROCESSED = /^(Stream refused by server$|Failed to start HTTP\/2 stream)/;
const INTERRUPTED = /^(Connection dropped$|Call cancelled$|Received RST_STREAM)/;

/**
 * One connection, carried by a grpc-js client of its own. grpc-js would reconnect with a backoff of
 * up to two minutes, during which calls fail although the server is back. So the client is closed
 * as soon as its connection fails, and the owner dials again.
 */
class GrpcJsConnection implements Connection {
  activityCount = 0;
  established = false;
  private readonly events: ConnectionEvents;
  private readonly calls = new Set<GrpcJsCall>();
  private readonly target: Target;
  /** Undefined until grpc-js has been loaded. */
  private loaded: { readonly library: GrpcJs; readonly client: grpc.Client } | undefined;
  private socket: Socket | undefined;
  /** The reason why no further calls can be made, or undefined if they can. */
  private shutdownReason: Error | undefined;
  private closed = false;

  constructor(
    url: URL,
    tls: TlsOptions | undefined,
    events: ConnectionEvents,
    maxResponseBytes: number,
  ) {
    this.events = events;
    this.target = resolveTarget(url);
    loadGrpcJs()
      .then((library) => {
        if (this.closed) return;
        const credentials = createSocketCredentials(library, isSecure(url, tls), (socket) =>
          this.adopt(socket, url, tls),
        );
        const options = { ...CHANNEL_OPTIONS, "grpc.max_receive_message_length": maxResponseBytes };
        const client = new library.Client(this.target.name, credentials, options);
        this.loaded = { library, client };
        client.getChannel().getConnectivityState(true);
        this.watchState(library, client.getChannel());
        for (const call of this.calls) call.start(library, client);
      })
      .catch((error: Error) => this.close(error));
  }

  get usable(): boolean {
    return this.shutdownReason === undefined;
  }

  call(head: CallHead, events: CallEvents): OpenStream {
    const call: GrpcJsCall = new GrpcJsCall(head, events, {
      onActivity: () => void this.activityCount++,
      toRpcError: (status) => this.toRpcError(status),
      onClose: () => {
        this.calls.delete(call);
        if (this.shutdownReason && this.calls.size === 0) this.close(this.shutdownReason);
      },
    });
    const { shutdownReason, loaded } = this;
    if (shutdownReason) {
      queueMicrotask(() => call.end(unavailable(new UnsentError(shutdownReason))));
    } else {
      this.calls.add(call);
      if (loaded) call.start(loaded.library, loaded.client);
    }
    return call;
  }

  ping(onAck: () => void): void {
    const ended = (error: RpcError | undefined) => {
      if (error?.code !== Code.UNAVAILABLE) onAck();
    };
    this.call(PING, { onMessage() {}, onClose: ended }).write(frame(Buffer.alloc(0)), true);
  }

  close(cause = new Error("the connection was closed")): void {
    if (this.closed) return;
    this.closed = true;
    const error = this.established ? cause : new UnsentError(cause);
    this.shutDown(error);
    for (const call of [...this.calls]) call.end(unavailable(error));
    this.loaded?.client.close();
    // grpc-js would wait for the server to close its side, which a hostile or vanished one never
    // does.
    this.socket?.destroy();
    this.target.release();
  }

  private shutDown(error: Error): void {
    if (this.shutdownReason) return;
    this.shutdownReason = error;
    this.events.onShutdown(error);
  }

  /**
   * Wraps the socket that grpc-js has connected in TLS if needed, and returns the socket to use for
   * HTTP/2.
   */
  private async adopt(socket: Socket, url: URL, tls: TlsOptions | undefined): Promise<Socket> {
    this.socket = socket;
    if (this.shutdownReason) {
      socket.destroy();
      throw this.shutdownReason;
    }
    if (!isSecure(url, tls)) return socket;
    const secure = startTls(socket, url, tls);
    this.socket = secure;
    return new Promise((resolve, reject) =>
      secure.once("secureConnect", () => resolve(secure)).on("error", reject),
    );
  }

  private watchState(library: GrpcJs, channel: grpc.ChannelInterface): void {
    if (this.shutdownReason) return;
    const { READY, TRANSIENT_FAILURE } = library.connectivityState;
    const state = channel.getConnectivityState(false);
    if (this.established && state !== READY) {
      // After a GOAWAY, in-flight calls still get their responses.
      this.shutDown(new Error("the connection was lost"));
      if (this.calls.size === 0) this.close();
      return;
    }
    // grpc-js reports the reason only to calls. This one fails without being sent, and `toRpcError`
    // closes the connection.
    if (state === TRANSIENT_FAILURE) return this.ping(() => {});
    channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, () =>
      this.watchState(library, channel),
    );
    if (state !== READY || this.established) return;
    this.established = true;
    this.events.onReady?.();
  }

  private toRpcError({ code, details, metadata }: grpc.StatusObject): RpcError {
    if (!this.established && code === Code.UNAVAILABLE) {
      const cause = parseConnectError(details, this.target);
      this.close(cause);
      return unavailable(new UnsentError(cause));
    }
    if (NOT_PROCESSED.test(details)) return unavailable(new UnsentError(new Error(details)));
    if (INTERRUPTED.test(details)) {
      return unavailable(new Error("the connection was lost", { cause: new Error(details) }));
    }
    this.activityCount++;
    const { "content-type": _type, date: _date, ...trailers } = fromGrpcJs(metadata);
    return new RpcError(code, details, trailers);
  }
}

const unavailable = (cause: Error) => new RpcError(Code.UNAVAILABLE, cause.message, {}, { cause });

interface Target {
  /** The target's name, in gRPC's name syntax (grpc/doc/naming.md). */
  readonly name: string;
  /** Replaces the shortened path of a unix socket in a message by the one that the caller knows. */
  restorePath(message: string): string;
  release(): void;
}

function resolveTarget(url: URL): Target {
  if (url.protocol === "unix:") {
    const full = decodeURIComponent(url.pathname);
    const { path, release } = shortPath(full);
    return { name: `unix:${path}`, restorePath: (message) => message.replace(path, full), release };
  }
  const family = isIP(getHost(url));
  const name = `${family === 0 ? "dns" : `ipv${family}`}:${url.hostname}:${getPort(url)}`;
  return { name, restorePath: (message) => message, release() {} };
}

/**
 * Recovers Node's error, with its `code`, from "No connection established. Last error: Error:
 * connect ECONNREFUSED ...".
 */
function parseConnectError(details: string, target: Target): Error {
  const reason =
    /Last error: (?:Error: )?(.*?)(?:\. Resolution note:.*)?$/s.exec(details)?.[1] ?? details;
  return Object.assign(new Error(target.restorePath(reason)), {
    code: /^connect (E[A-Z]+)/.exec(reason)?.[1],
  });
}

/**
 * Returns credentials that hand each connected socket to `adopt`. grpc-js's own credentials hide
 * the socket, take only some TLS options, and send IP addresses as server names, which RFC 6066
 * forbids.
 */
function createSocketCredentials(
  library: GrpcJs,
  secure: boolean,
  adopt: (socket: Socket) => Promise<Socket>,
): grpc.ChannelCredentials {
  class SocketCredentials extends library.ChannelCredentials {
    _isSecure = () => secure;
    _equals = (other: grpc.ChannelCredentials): boolean => other === this;
    _createSecureConnector = (): grpc.experimental.SecureConnector => ({
      connect: async (socket) => ({ socket: await adopt(socket), secure }),
      waitForReady: async () => {},
      getCallCredentials: () => library.CallCredentials.createEmpty(),
      destroy() {},
    });
  }
  return new SocketCredentials();
}

/**
 * Returns a function that opens connections with grpc-js.
 * @param maxResponseBytes should be small if the server is not trusted
 */
export const grpcJsDial =
  (maxResponseBytes = MAX_RESPONSE_BYTES): Dial =>
  (target, tls, events) =>
    new GrpcJsConnection(parseTarget(target), tls, events, maxResponseBytes);
