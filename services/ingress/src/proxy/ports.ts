import http, { type IncomingMessage, ServerResponse } from "node:http";
import http2, { type Http2ServerRequest, type Http2ServerResponse, type SecureServerOptions } from "node:http2";
import net, { type AddressInfo, type Server, type Socket } from "node:net";
import { createSecureContext, type SecureContext, Server as TlsServer } from "node:tls";
import type { Clock, Logger } from "@flotilla/base";
import type { Certificate, Entry, RoutingTable } from "../routing/table.ts";
import { Connections, IDLE_MS } from "./connections.ts";
import type { Handler } from "./handler.ts";

/** A port on which the proxy listens, with its newest routes. */
interface Listening {
  entry: Entry;
  server: Server;
  connections: Connections;
}

/** The first bytes of an HTTP/2 connection (RFC 9113, section 3.4). No request of HTTP/1.1 begins like this. */
const HTTP2_PREFACE = "PRI * HTTP/2";
/** As ingress-nginx's max-worker-connections. */
const CONNECTIONS_MAX = 16_384;
/** As nginx's http2_max_concurrent_streams. Node's default is unlimited. */
const HTTP2_SETTINGS = { maxConcurrentStreams: 128 };

/** Listens on the ports of the routing table. Requests follow the table that is valid when they come. */
export class Ports {
  private readonly open = new Map<number, Listening>();
  private readonly contexts = new WeakMap<Certificate, SecureContext>();
  private readonly handler: Handler;
  private readonly log: Logger;
  private readonly clock: Clock;
  private readonly address: string;

  constructor(handler: Handler, ports: { log: Logger; clock: Clock }, address: string) {
    this.handler = handler;
    this.log = ports.log;
    this.clock = ports.clock;
    this.address = address;
  }

  /** Resolves when all ports of the table listen, or a message says why they don't. */
  async update({ entries }: RoutingTable): Promise<void> {
    const wanted = new Map(entries.map((entry) => [entry.port, entry]));
    for (const [port, listening] of this.open) {
      const entry = wanted.get(port);
      if (entry && (entry.certificates === undefined) === (listening.entry.certificates === undefined)) {
        listening.entry = entry;
        // Clients that send no host name get this one.
        const certificate = entry.certificates?.find("");
        if (certificate && listening.server instanceof TlsServer) listening.server.setSecureContext(certificate);
      } else {
        void listening.connections.close(listening.server);
        this.open.delete(port);
      }
    }
    await Promise.all(entries.filter(({ port }) => !this.open.has(port)).map((entry) => this.listen(entry)));
  }

  /** Returns where an entry listens. Those of tests have the port 0 or less, which means any free one. */
  numberOf(port: number): number {
    return (this.open.get(port)!.server.address() as AddressInfo).port;
  }

  /** Stops listening. Resolves when the requests that run have ended. */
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
      connections.began(socket);
      response.on("close", () => connections.ended(socket));
      void this.handler(listening.entry, request, response);
    };
    const upgrade: OnUpgrade = (request, socket, head) => {
      connections.began(socket);
      this.upgrade(listening.entry, request, socket, head);
    };
    listening.server = entry.certificates ? this.secure(listening, handle, upgrade) : plain(connections, handle, upgrade);
    listening.server.maxConnections = CONNECTIONS_MAX;
    await new Promise<void>((resolve) => {
      listening.server.once("error", (error) => {
        this.log.error("cannot listen", { port: entry.port, error });
        this.open.delete(entry.port);
        resolve();
      });
      listening.server.listen(Math.max(entry.port, 0), this.address, () => resolve());
    });
  }

  /** Lets the usual handler answer, on a connection that may go on with another protocol afterwards. */
  private upgrade(entry: Entry, request: IncomingMessage, socket: Socket, head: Buffer): void {
    socket.on("error", () => {});
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.on("finish", () => socket.end());
    void this.handler(entry, request, response, { protocol: request.headers.upgrade!, socket, head });
  }

  private secure(listening: Listening, handle: OnRequest, upgrade: OnUpgrade): Server {
    const options: SecureServerOptions = {
      allowHTTP1: true,
      settings: HTTP2_SETTINGS,
      SNICallback: (name, done) => done(null, this.context(listening.entry, name)),
      // Clients that send no host name get the certificate for "".
      ...listening.entry.certificates!.find(""),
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

type OnRequest = (request: IncomingMessage | Http2ServerRequest, response: ServerResponse | Http2ServerResponse) => void;
type OnUpgrade = (request: IncomingMessage, socket: Socket, head: Buffer) => void;

/** A port without TLS, for HTTP/1.1 and HTTP/2. The first bytes of a connection tell which of them it is. */
function plain(connections: Connections, handle: OnRequest, upgrade: OnUpgrade): Server {
  const one = http.createServer({ keepAliveTimeout: IDLE_MS, requestTimeout: 0 }, handle);
  one.on("upgrade", upgrade);
  const two = http2.createServer({ settings: HTTP2_SETTINGS }, handle);
  two.on("sessionError", () => {});
  two.on("session", (session) => connections.session(session));
  return net.createServer({ noDelay: true }, (socket) => {
    connections.opened(socket);
    socket.on("error", () => {});
    socket.once("readable", () => {
      const first: Buffer | null = socket.read();
      if (!first) return;
      socket.unshift(first);
      const isTwo = first.toString("latin1", 0, HTTP2_PREFACE.length) === HTTP2_PREFACE;
      if (isTwo) connections.began(socket); // its session knows when it can end
      (isTwo ? two : one).emit("connection", socket);
    });
  });
}
