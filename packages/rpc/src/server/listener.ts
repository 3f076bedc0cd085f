import {
  createServer as createHttpServer,
  type Server as HttpServer,
  type IncomingMessage,
  type RequestListener,
} from "node:http";
import { createServer as createNetServer, type Server as NetServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type TLSSocket,
  type TlsOptions,
} from "node:tls";
import { type Clock, ConnectionLimiter, type Timer } from "@flotilla/base";
import { type GrpcJs, loadGrpcJs } from "../grpc-js/load.ts";
import { shortPath } from "../unix-path.ts";
import { Connection } from "./connection.ts";
import { GrpcJsServerConnection } from "./grpc-js-connection.ts";
import type { Router } from "./router.ts";
import type { Stream } from "./stream.ts";

/** Handles plain HTTP requests and upgrades to WebSockets. */
export interface HttpHandlers {
  readonly request: RequestListener;
  readonly upgrade?: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
}

/** A listener's TLS settings. */
export interface ServerTls {
  readonly options: TlsOptions;
  /**
   * Called before each handshake. Returns new certificates to use from now on, or undefined if they
   * haven't changed.
   */
  renewed?(): SecureContextOptions | undefined;
  /**
   * Called when a client's certificate is rejected, with OpenSSL's reason, such as
   * "CERT_HAS_EXPIRED".
   */
  onRejected?(reason: string): void;
}

/** What carries gRPC: the grpc-js library, or this package's own HTTP/2, which is much faster. */
export type Transport = "grpc-js" | "builtin";

export interface ListenerOptions {
  /** The gRPC transport to use. Defaults to "builtin". */
  readonly transport?: Transport;
  /** Closes the connections of dead clients. Not needed for unix sockets. */
  readonly keepalive?: { readonly clock: Clock; readonly periodMs: number } | undefined;
}

/**
 * The start of the HTTP/2 preface (RFC 9113 §3.4), which distinguishes plaintext gRPC from HTTP/1.
 */
const H2_PREFACE = "PRI * HTTP/2.0";
const BACKLOG = 1024;

/**
 * Listens on one address for gRPC, with or without TLS. If `http` is given, the address also serves
 * plain HTTP (health, version, metrics), as etcd's client URLs do. The listener accepts and limits
 * connections and does the TLS handshake for both transports.
 */
export class Listener {
  private readonly net: NetServer;
  private readonly http: HttpServer | undefined;
  private readonly sockets = new Set<Socket>();
  private readonly connections = new Set<Connection | GrpcJsServerConnection>();
  private readonly router: Router;
  private readonly limiter: ConnectionLimiter;
  private readonly options: ListenerOptions;
  /** Set before the first connection arrives, if grpc-js is the transport. */
  private grpcJs: GrpcJs | undefined;
  private keepaliveTimer: Timer | undefined;

  constructor(
    router: Router,
    http: HttpHandlers | undefined,
    tls: ServerTls | undefined,
    options: ListenerOptions = {},
  ) {
    this.options = options;
    this.router = router;
    this.http = http && createHttpServer(http.request);
    if (http?.upgrade) this.http?.on("upgrade", http.upgrade);
    this.net = tls ? this.secure(tls) : createNetServer((socket) => this.sniff(socket));
    // A handshake timeout doesn't close it.
    this.net.on("tlsClientError", (_error: Error, socket: Socket) => socket.destroy());
    this.limiter = new ConnectionLimiter(this.net);
    for (const event of ["request", "upgrade"]) {
      if (this.http?.listenerCount(event)) {
        this.http.prependListener(event, ({ socket }) => this.limiter.markAuthenticated(socket));
      }
    }
  }

  /**
   * Starts to listen on a TCP port, and resolves once it is bound.
   * @throws Error if the address is in use or invalid
   */
  listen(port: number, host: string): Promise<void> {
    return this.bind({ port, host });
  }

  listenUnix(path: string): Promise<void> {
    const short = shortPath(path);
    this.net.once("close", short.release);
    return this.bind({ path: short.path });
  }

  private async bind(address: { port: number; host: string } | { path: string }): Promise<void> {
    const { transport, keepalive } = this.options;
    if (transport === "grpc-js") this.grpcJs = await loadGrpcJs();
    await new Promise<void>((resolve, reject) => {
      this.net.once("error", reject);
      this.net.listen({ ...address, backlog: BACKLOG }, () => {
        this.net.off("error", reject);
        resolve();
      });
    });
    // grpc-js sends its own pings.
    if (!this.grpcJs) {
      this.keepaliveTimer = keepalive?.clock.setInterval(
        () => this.checkKeepalive(),
        keepalive.periodMs,
      );
    }
  }

  get port(): number {
    const address = this.net.address();
    return typeof address === "object" && address ? address.port : 0;
  }

  async close(): Promise<void> {
    this.keepaliveTimer?.cancel();
    const closed = new Promise((resolve) => this.net.close(resolve));
    for (const connection of this.connections) connection.close();
    for (const socket of this.sockets) socket.destroySoon();
    await closed;
  }

  /** Stops accepting connections and calls. Resolves when in-flight calls have finished. */
  async drain(): Promise<void> {
    this.keepaliveTimer?.cancel();
    const closed = new Promise((resolve) => this.net.close(resolve));
    for (const connection of this.connections) connection.drain();
    await closed;
  }

  /**
   * Closes the connections of the built-in transport whose client has been silent for three calls
   * of this method.
   */
  checkKeepalive(): void {
    for (const connection of this.connections) {
      if (connection instanceof Connection) connection.checkKeepalive();
    }
  }

  private secure(tls: ServerTls): NetServer {
    const server = createTlsServer(
      { ...tls.options, ALPNProtocols: this.http ? ["h2", "http/1.1"] : ["h2"] },
      (socket) => {
        this.track(socket);
        // A server that doesn't require a certificate completes the handshake with a bad one, and
        // rejects the requests.
        if (!socket.authorized && socket.getPeerX509Certificate()) {
          tls.onRejected?.(String(socket.authorizationError));
        }
        if (socket.alpnProtocol === "http/1.1") {
          this.http?.emit("connection", socket);
        } else {
          this.serveHttp2(socket);
        }
      },
    );
    server.on("tlsClientError", (_error: Error, { authorizationError }: TLSSocket) => {
      if (authorizationError) tls.onRejected?.(String(authorizationError));
    });
    // This listener has to run before the server's own one, which begins the handshake.
    return server.prependListener("connection", () => {
      const renewed = tls.renewed?.();
      if (renewed) server.setSecureContext(renewed);
    });
  }

  private sniff(socket: Socket): void {
    this.track(socket);
    socket.once("data", (first: Buffer) => {
      if (
        !this.http ||
        first.toString("latin1", 0, H2_PREFACE.length) === H2_PREFACE.slice(0, first.length)
      ) {
        this.serveHttp2(socket, first);
      } else {
        socket.pause();
        socket.unshift(first);
        this.http.emit("connection", socket);
        socket.resume();
      }
    });
  }

  private serveHttp2(socket: Socket, first?: Buffer): void {
    const connection = this.grpcJs
      ? this.serveWithGrpcJs(this.grpcJs, socket, first)
      : this.serveWithBuiltin(socket, first);
    this.connections.add(connection);
    socket.on("close", () => this.connections.delete(connection));
  }

  private serveWithGrpcJs(
    library: GrpcJs,
    socket: Socket,
    first: Buffer | undefined,
  ): GrpcJsServerConnection {
    if (first) socket.pause().unshift(first);
    return new GrpcJsServerConnection(library, socket, this.router, {
      onAuthenticated: () => this.limiter.markAuthenticated(socket),
      keepaliveMs: this.options.keepalive?.periodMs,
    });
  }

  private serveWithBuiltin(socket: Socket, first: Buffer | undefined): Connection {
    const { router } = this;
    const onStream = (stream: Stream) => {
      // Without authentication, any client that makes a call counts as authenticated.
      if (!router.authenticates) stream.connection.markAuthenticated();
      router.handle(stream);
    };
    const onAuthenticated = () => this.limiter.markAuthenticated(socket);
    const connection = new Connection(socket, onStream, {
      smallWindows: router.authenticates,
      onAuthenticated,
    });
    if (first) connection.receive(first);
    return connection;
  }

  private track(socket: Socket): void {
    socket.setNoDelay(true);
    this.sockets.add(socket);
    socket.on("error", () => socket.destroy());
    socket.on("close", () => this.sockets.delete(socket));
  }
}
