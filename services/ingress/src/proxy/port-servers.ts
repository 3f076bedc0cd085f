import http, { type IncomingMessage, ServerResponse } from "node:http";
import http2, {
  type Http2ServerRequest,
  type Http2ServerResponse,
  type SecureServerOptions,
} from "node:http2";
import net, { type AddressInfo, type Server, type Socket } from "node:net";
import { createSecureContext, type SecureContext, Server as TlsServer } from "node:tls";
import { type Clock, ConnectionLimiter, type Logger } from "@flotilla/base";
import type { Certificate, Entry, RoutingTable } from "../routing/table.ts";
import { Connections, IDLE_MS } from "./connections.ts";
import type { Handler } from "./handler.ts";

/** A port on which the proxy listens, with its newest routes. */
interface Listening {
  entry: Entry;
  server: Server;
  connections: Connections;
}

/**
 * The first bytes of an HTTP/2 connection (RFC 9113, section 3.4). No request of HTTP/1.1 begins
 * like this.
 */
const HTTP2_PREFACE = "PRI * HTTP/2";
/** The maximum number of connections, as ingress-nginx's max-worker-connections. */
const MAX_CONNECTIONS = 16_384;
/**
 * The limit on concurrent HTTP/2 streams, as nginx's http2_max_concurrent_streams. Node's default
 * is unlimited.
 */
const HTTP2_SETTINGS = { maxConcurrentStreams: 128 };

/**
 * Listens on the ports of the routing table. Each request uses the table that is current when it
 * arrives.
 */
export class PortServers {
  private readonly open = new Map<number, Listening>();
  private readonly contexts = new WeakMap<Certificate, SecureContext>();
  private readonly handler: Handler;
  private readonly log: Logger;
  private readonly clock: Clock;
  private readonly address: string;

  constructor(handler: Handler, deps: { log: Logger; clock: Clock }, address: string) {
    this.handler = handler;
    this.log = deps.log;
    this.clock = deps.clock;
    this.address = address;
  }

  /** Resolves when every port in the table is listening, or its error has been logged. */
  async update({ entries }: RoutingTable): Promise<void> {
    const desired = new Map(entries.map((entry) => [entry.port, entry]));
    for (const [port, listening] of this.open) {
      const entry = desired.get(port);
      if (
        entry &&
        (entry.certificates === undefined) === (listening.entry.certificates === undefined)
      ) {
        listening.entry = entry;
        // The default certificate, for clients without SNI.
        const certificate = entry.certificates?.find("");
        if (certificate && listening.server instanceof TlsServer) {
          listening.server.setSecureContext(certificate);
        }
      } else {
        void listening.connections.close(listening.server);
        this.open.delete(port);
      }
    }
    await Promise.all(
      entries.filter(({ port }) => !this.open.has(port)).map((entry) => this.listen(entry)),
    );
  }

  /**
   * Returns an entry's actual port. Tests configure ports of 0 or less, which mean any free port.
   */
  boundPort(port: number): number {
    const listening = this.open.get(port);
    if (!listening) throw new Error(`not listening on port ${port}`);
    return (listening.server.address() as AddressInfo).port;
  }

  /** Stops listening. Resolves when in-flight requests have finished. */
  async close(): Promise<void> {
    const all = [...this.open.values()];
    this.open.clear();
    await Promise.all(all.map(({ connections, server }) => connections.close(server)));
  }

  private async listen(entry: Entry): Promise<void> {
    const connections = new Connections(this.clock);
    const listening: Listening = { entry, server: undefined!, connections };
    this.open.set(entry.port, listening);

    const handle: OnRequest = (request, response) => {
      const { socket } = request;
      connections.requestStarted(socket);
      response.on("close", () => connections.requestFinished(socket));
      void this.handler(listening.entry, request, response);
    };
    const upgrade: OnUpgrade = (request, socket, head) => {
      connections.requestStarted(socket);
      this.upgrade(listening.entry, request, socket, head);
    };

    listening.server = entry.certificates
      ? this.secure(listening, handle, upgrade)
      : plain(connections, handle, upgrade);
    new ConnectionLimiter(listening.server, undefined, { maxUnauthenticated: MAX_CONNECTIONS });

    await new Promise<void>((resolve) => {
      listening.server.once("error", (error) => {
        this.log.error("cannot listen", { port: entry.port, error });
        this.open.delete(entry.port);
        resolve();
      });
      listening.server.listen(Math.max(entry.port, 0), this.address, () => resolve());
    });
  }

  /** Runs the regular handler for an Upgrade request. */
  private upgrade(entry: Entry, request: IncomingMessage, socket: Socket, head: Buffer): void {
    socket.on("error", () => {});
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.on("finish", () => socket.end());
    void this.handler(entry, request, response, {
      protocol: request.headers.upgrade!,
      socket,
      head,
    });
  }

  private secure(listening: Listening, handle: OnRequest, upgrade: OnUpgrade): Server {
    const options: SecureServerOptions = {
      allowHTTP1: true,
      settings: HTTP2_SETTINGS,
      SNICallback: (name, done) => done(null, this.context(listening.entry, name)),
      // Clients without SNI get the certificate for "".
      ...listening.entry.certificates?.find(""),
    };
    const server = http2.createSecureServer(options, handle);
    server.on("upgrade", upgrade);
    server.on("sessionError", () => {});
    server.on("session", (session) => listening.connections.session(session));
    server.on("secureConnection", (socket) => {
      if (socket.alpnProtocol !== "h2") listening.connections.opened(socket);
    });
    return server;
  }

  private context(entry: Entry, name: string): SecureContext | undefined {
    const certificate = entry.certificates?.find(name.toLowerCase());
    if (!certificate) return undefined;
    let context = this.contexts.get(certificate);
    if (!context) {
      context = createSecureContext(certificate);
      this.contexts.set(certificate, context);
    }
    return context;
  }
}

type OnRequest = (
  request: IncomingMessage | Http2ServerRequest,
  response: ServerResponse | Http2ServerResponse,
) => void;
type OnUpgrade = (request: IncomingMessage, socket: Socket, head: Buffer) => void;

/**
 * Creates a plaintext server for HTTP/1.1 and h2c, which it distinguishes by a connection's first
 * bytes.
 */
function plain(connections: Connections, handle: OnRequest, upgrade: OnUpgrade): Server {
  const h1 = http.createServer({ keepAliveTimeout: IDLE_MS, requestTimeout: 0 }, handle);
  h1.on("upgrade", upgrade);
  const h2 = http2.createServer({ settings: HTTP2_SETTINGS }, handle);
  h2.on("sessionError", () => {});
  h2.on("session", (session) => connections.session(session));
  return net.createServer({ noDelay: true }, (socket) => {
    connections.opened(socket);
    socket.on("error", () => {});
    socket.once("readable", () => {
      const first: Buffer | null = socket.read();
      if (!first) return;
      socket.unshift(first);
      const isHttp2 = first.toString("latin1", 0, HTTP2_PREFACE.length) === HTTP2_PREFACE;
      if (isHttp2) connections.requestStarted(socket); // the session tracks when it is idle
      (isHttp2 ? h2 : h1).emit("connection", socket);
    });
  });
}
