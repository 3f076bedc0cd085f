import { createServer, type Server as HttpServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTcpServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { hostOf, portForward, serviceHosts, tcpPorts } from "@flotilla/cluster-spec/service-proxy/index.ts";
import { listenOnFreePort } from "@flotilla/process/free-port.ts";
import { join } from "@flotilla/streaming";
import { askingSite } from "./cross-site.ts";
import { Unreachable } from "./errors.ts";
import { awaitGreeting } from "./protocol-detection.ts";
import { Directory, type Way } from "./resolver.ts";
import { type OwnAnswer, problemAnswer, startAnswer } from "./responses.ts";
import { NoAnswer, passRequest, passSocket } from "./reverse-proxy.ts";
import { Router } from "./router.ts";

const FIRST_PORT = 7080;
const LOOPBACK = "127.0.0.1";
/** Idle connections of browsers stay open for this time. */
const IDLE_MS = 60_000;
/** The answers to clients with TLS that can't be passed on: the alerts unrecognized_name and internal_error (RFC 8446, section 6). */
const alert = (description: number): Buffer => Buffer.from([21, 3, 3, 0, 2, 2, description]);
const [UNKNOWN_NAME, NO_ANSWER] = [alert(112), alert(80)];

export interface ServicesPortOptions {
  /** The relay's socket, through which connections enter the cluster. */
  forwardSocket: string;
  spec: () => ClusterSpec;
  client: () => ApiClient;
  clock: Clock;
  log: Logger;
}

/**
 * One port of this machine that leads to all Services, Ingresses and Gateways, by the host in the address:
 *
 *   http://web.default.svc.localhost:7080/            Service "web" in the namespace "default"
 *   http://metrics.web.default.svc.localhost:7080/    its port "metrics"; or a number, or a pod of a StatefulSet
 *   http://web.localhost:7080/                        the Ingress or Gateway with this host
 *   https://…                                         the same with TLS, which only ends in the cluster. With http, TLS begins here
 *   CONNECT db.default.svc:5432                       any TCP port of the cluster, for clients that know HTTP proxies
 */
export class ServicesPort {
  private readonly options: ServicesPortOptions;
  private readonly directory: Directory;
  private readonly router: Router;
  private readonly http: HttpServer;
  private readonly sockets = new Set<Socket>();
  private server: Server | undefined;
  private opened: { host: string; port: number } | undefined;

  constructor(options: ServicesPortOptions) {
    this.options = options;
    this.directory = new Directory(options.forwardSocket, options.client, options.clock);
    this.router = new Router(this.directory, () => options.spec().network);
    this.http = createServer({ keepAliveTimeout: IDLE_MS, requestTimeout: 0 }, (request, response) => {
      this.serve(request, response).catch((error) => this.options.log.warn("could not answer a request for a Service", { error }));
    });
    const raw = (serve: (request: IncomingMessage, socket: Duplex, head: Buffer) => Promise<void>) => {
      return (request: IncomingMessage, socket: Duplex, head: Buffer) => {
        socket.on("error", () => {});
        serve(request, socket, head).catch((error) => socket.end(rawAnswer(problemAnswer(problemOf(error), request))));
      };
    };
    this.http.on(
      "upgrade",
      raw((request, socket, head) => this.upgrade(request, socket, head)),
    );
    this.http.on(
      "connect",
      raw((request, socket, head) => this.tunnel(request, socket, head)),
    );
  }

  /** The port that is open. */
  get port(): number | undefined {
    return this.opened?.port;
  }

  /** Whether this program runs in a container. Users then reach no other ports than those that Docker publishes. */
  get isPublished(): boolean {
    return this.opened !== undefined && this.opened.host !== LOOPBACK;
  }

  /** Listens on the wanted port, or on the next free one, and returns it. */
  async open(host: string, wanted = FIRST_PORT): Promise<number> {
    if (this.opened?.host === host && this.opened.port === wanted) return wanted;
    this.close();
    this.server = createTcpServer({ noDelay: true }, (socket) => this.accept(socket));
    this.opened = { host, port: await listenOnFreePort(this.server, host, wanted) };
    return this.opened.port;
  }

  /** Returns a URL for each port of a Service that a browser can open. @throws Unreachable if there is none */
  async urls(namespace: string, name: string): Promise<string[]> {
    const service = await this.directory.find({ namespace, name });
    const hosts = serviceHosts(service);
    const ports = tcpPorts(service).map(({ port }) => port);
    if (hosts.length > 0) return hosts.map((host) => `http://${host}:${this.port}`);
    throw new Unreachable(502, `service "${name}" has no port for HTTP; try: ${portForward(service, ports)}`);
  }

  close(): void {
    this.server?.close();
    for (const socket of this.sockets) socket.destroy();
    this.server = undefined;
    this.opened = undefined;
  }

  private accept(socket: Socket): void {
    this.sockets.add(socket);
    socket.on("close", () => this.sockets.delete(socket)).on("error", () => {});
    // Pods reach this port if this program runs in a container. NetworkPolicies wouldn't know who they are.
    const { remoteAddress = "", localAddress } = socket;
    if (remoteAddress !== localAddress && this.router.isInside(remoteAddress)) return void socket.destroy();
    awaitGreeting(socket, ({ isTls, name }) => {
      if (!isTls) return void this.http.emit("connection", socket);
      this.secure(socket, name).catch((error) => socket.end(problemOf(error).code < 500 ? UNKNOWN_NAME : NO_ANSWER));
    });
  }

  /** Passes on a connection with TLS, which only the server in the cluster can read. @throws Unreachable */
  private async secure(socket: Socket, name: string | undefined): Promise<void> {
    const way = name && (await this.router.visit(hostOf(name), true));
    if (!way) throw new Unreachable(404, "The start page has no TLS.");
    join(socket, await way.connect());
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const answer = await this.pass(request, response).catch((error) => problemAnswer(problemOf(error), request));
    if (!answer) return;
    if (response.headersSent) return void response.destroy();
    response.writeHead(answer.code, answer.headers).end(request.method === "HEAD" ? undefined : answer.body);
  }

  /** Passes a request on, or returns the answer to it. @throws Unreachable */
  private async pass(request: IncomingMessage, response: ServerResponse): Promise<OwnAnswer | undefined> {
    const { way, path } = await this.lead(request);
    if (!way) return startAnswer(this.options.spec().name, await this.directory.hosts(), request);
    const outward = { ...way, path, socket: await plainSocket(way) };
    await passRequest(request, response, outward).catch((error) => {
      if (error instanceof NoAnswer && !response.destroyed) return way.silence().then(fail);
      response.destroy(); // one of the two sides has gone in the middle of the answer
    });
    return undefined;
  }

  private async upgrade(request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
    const { way, path } = await this.lead(request);
    if (!way) throw new Unreachable(404, "Nothing here has WebSockets.");
    const outward = { ...way, path, socket: await plainSocket(way) };
    await passSocket(request, client, head, outward).catch(async () => fail(await way.silence()));
  }

  private async tunnel(request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
    const [, host = "", port = ""] = /^(.+):(\d+)$/.exec(request.url ?? "") ?? [];
    const way = await this.router.reach(hostOf(`${host}:`), Number(port));
    const socket = await way.connect();
    client.write("HTTP/1.1 200 Connection established\r\n\r\n");
    if (head.length > 0) socket.write(head);
    join(client, socket);
  }

  /** Finds out where a request leads. Clients that use this port as their proxy ask for a whole URL. @throws Unreachable */
  private async lead(request: IncomingMessage): Promise<{ way: Way | undefined; path: string }> {
    const { url = "/", headers } = request;
    const site = askingSite(request);
    if (site !== undefined && site !== hostOf(headers.host) && !(await this.router.isOwn(site))) {
      throw new Unreachable(
        403,
        `Other web sites may only link to what this cluster serves, and not use it${site && `, as ${site} does`}.`,
      );
    }
    const [, host, port = "80", path] = /^http:\/\/([^/:]+|\[[^\]]+\])(?::(\d+))?(.*)$/i.exec(url) ?? [];
    if (host) return { way: await this.router.reach(hostOf(host), Number(port)), path: path || "/" };
    return { way: await this.router.visit(hostOf(headers.host), false), path: url };
  }
}

function fail(error: Error): never {
  throw error;
}

const problemOf = (error: unknown): Unreachable => (error instanceof Unreachable ? error : new Unreachable(502, (error as Error).message));

/** Connects, and speaks TLS if the other end expects it. Its certificate is for names inside of the cluster, if for any. */
async function plainSocket({ tls, connect }: Way): Promise<Duplex> {
  const socket = await connect();
  return tls === undefined ? socket : connectTls({ socket, servername: tls, rejectUnauthorized: false });
}

function rawAnswer({ code, headers, body }: OwnAnswer): string {
  const lines = Object.entries({ ...headers, connection: "close", "content-length": Buffer.byteLength(body) }).map(
    ([name, value]) => `${name}: ${value}\r\n`,
  );
  return `HTTP/1.1 ${code} Refused\r\n${lines.join("")}\r\n${body}`;
}
