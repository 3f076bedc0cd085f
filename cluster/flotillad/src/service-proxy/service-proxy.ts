import {
  createServer,
  type Server as HttpServer,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import { createServer as createTcpServer, type Server, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls } from "node:tls";
import type { Clock, Logger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import {
  normalizeHost,
  portForward,
  serviceHosts,
  tcpPorts,
} from "@flotilla/cluster-spec/service-proxy/index.ts";
import { listenOnFreePort } from "@flotilla/process/free-port.ts";
import { join } from "@flotilla/streaming";
import { initiatingSite } from "./cross-site.ts";
import { ProxyError } from "./errors.ts";
import { detectProtocol } from "./protocol-detection.ts";
import { type Backend, Resolver } from "./resolver.ts";
import { errorResponse, indexResponse, type LocalResponse } from "./responses.ts";
import { NoResponseError, proxyRequest, proxyUpgrade } from "./reverse-proxy.ts";
import { Router } from "./router.ts";

const FIRST_PORT = 7080;
const LOOPBACK = "127.0.0.1";
/** Keep-alive timeout for browser connections. */
const IDLE_MS = 60_000;
/**
 * Encodes a fatal TLS alert for a connection that can't be proxied. The proxy sends
 * unrecognized_name and internal_error (RFC 8446, section 6).
 */
const alert = (description: number): Buffer => Buffer.from([21, 3, 3, 0, 2, 2, description]);
const UNRECOGNIZED_NAME = alert(112);
const INTERNAL_ERROR = alert(80);

export interface ServiceProxyOptions {
  /** The relay's socket, through which connections enter the cluster. */
  forwardSocket: string;
  spec: () => ClusterSpec;
  client: () => ApiClient;
  clock: Clock;
  log: Logger;
}

/**
 * One host port that proxies to all Services, Ingresses and Gateways, by hostname:
 *
 *   http://web.default.svc.localhost:7080/            Service "web" in the namespace "default"
 *   http://metrics.web.default.svc.localhost:7080/    its port "metrics"; or a number, or a pod of a StatefulSet
 *   http://web.localhost:7080/                        the Ingress or Gateway with this host
 *   https://…                                         the same with TLS passthrough. With http, TLS is originated here
 *   CONNECT db.default.svc:5432                       any TCP port in the cluster, as a forward proxy
 */
export class ServiceProxy {
  private readonly options: ServiceProxyOptions;
  private readonly resolver: Resolver;
  private readonly router: Router;
  private readonly http: HttpServer;
  private readonly sockets = new Set<Socket>();
  private server: Server | undefined;
  private opened: { host: string; port: number } | undefined;

  constructor(options: ServiceProxyOptions) {
    this.options = options;
    this.resolver = new Resolver(options.forwardSocket, options.client, options.clock);
    this.router = new Router(this.resolver, () => options.spec().network);

    this.http = createServer(
      { keepAliveTimeout: IDLE_MS, requestTimeout: 0 },
      (request, response) => {
        this.serve(request, response).catch((error) =>
          this.options.log.warn("could not proxy a request", { error }),
        );
      },
    );

    const raw = (
      serve: (request: IncomingMessage, socket: Duplex, head: Buffer) => Promise<void>,
    ) => {
      return (request: IncomingMessage, socket: Duplex, head: Buffer) => {
        socket.on("error", () => {});
        serve(request, socket, head).catch((error) =>
          socket.end(serializeResponse(errorResponse(toProxyError(error), request))),
        );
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

  /** Returns the listening port, or undefined while closed. */
  get port(): number | undefined {
    return this.opened?.port;
  }

  /**
   * Returns whether flotillad runs in a container, where users can only reach the ports that Docker
   * publishes.
   */
  get isPublished(): boolean {
    return this.opened !== undefined && this.opened.host !== LOOPBACK;
  }

  /** Listens on the preferred port, or on the next free one, and returns it. */
  async open(host: string, preferredPort = FIRST_PORT): Promise<number> {
    if (this.opened?.host === host && this.opened.port === preferredPort) return preferredPort;
    this.close();
    this.server = createTcpServer({ noDelay: true }, (socket) => this.accept(socket));
    this.opened = { host, port: await listenOnFreePort(this.server, host, preferredPort) };
    return this.opened.port;
  }

  /**
   * Returns a URL for each port of a Service that a browser can open.
   * @throws ProxyError if there is none
   */
  async urls(namespace: string, name: string): Promise<string[]> {
    const service = await this.resolver.find({ namespace, name });
    const hosts = serviceHosts(service);
    const ports = tcpPorts(service).map(({ port }) => port);
    if (hosts.length > 0) return hosts.map((host) => `http://${host}:${this.port}`);
    throw new ProxyError(
      502,
      `service "${name}" has no port for HTTP; try: ${portForward(service, ports)}`,
    );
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
    // Pods can reach this port if flotillad runs in a container. Reject them, because they would
    // bypass NetworkPolicies.
    const { remoteAddress = "", localAddress } = socket;
    if (remoteAddress !== localAddress && this.router.isClusterAddress(remoteAddress)) {
      return void socket.destroy();
    }
    detectProtocol(socket, ({ isTls, name }) => {
      if (!isTls) return void this.http.emit("connection", socket);
      this.passThroughTls(socket, name).catch((error) =>
        socket.end(toProxyError(error).code < 500 ? UNRECOGNIZED_NAME : INTERNAL_ERROR),
      );
    });
  }

  /**
   * Passes a TLS connection through to its backend.
   * @throws ProxyError
   */
  private async passThroughTls(socket: Socket, name: string | undefined): Promise<void> {
    const backend = name && (await this.router.routeByHost(normalizeHost(name), { secure: true }));
    if (!backend) throw new ProxyError(404, "The start page has no TLS.");
    join(socket, await backend.connect());
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const local = await this.proxy(request, response).catch((error) =>
      errorResponse(toProxyError(error), request),
    );
    if (!local) return;
    if (response.headersSent) return void response.destroy();
    response
      .writeHead(local.code, local.headers)
      .end(request.method === "HEAD" ? undefined : local.body);
  }

  /**
   * Proxies a request, or returns a local response.
   * @throws ProxyError
   */
  private async proxy(
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<LocalResponse | undefined> {
    const { backend, path } = await this.route(request);
    if (!backend) {
      return indexResponse(this.options.spec().name, await this.resolver.hosts(), request);
    }
    const target = { ...backend, path, socket: await plainSocket(backend) };
    await proxyRequest(request, response, target).catch((error) => {
      if (error instanceof NoResponseError && !response.destroyed) {
        return backend.noResponseError().then(fail);
      }
      response.destroy(); // one side disconnected mid-response
    });
    return undefined;
  }

  private async upgrade(request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
    const { backend, path } = await this.route(request);
    if (!backend) throw new ProxyError(404, "Nothing here has WebSockets.");
    const target = { ...backend, path, socket: await plainSocket(backend) };
    await proxyUpgrade(request, client, head, target).catch(async () =>
      fail(await backend.noResponseError()),
    );
  }

  private async tunnel(request: IncomingMessage, client: Duplex, head: Buffer): Promise<void> {
    const [, host = "", port = ""] = /^(.+):(\d+)$/.exec(request.url ?? "") ?? [];
    const backend = await this.router.routeForward(normalizeHost(`${host}:`), Number(port));
    const socket = await backend.connect();
    client.write("HTTP/1.1 200 Connection established\r\n\r\n");
    if (head.length > 0) socket.write(head);
    join(client, socket);
  }

  /**
   * Routes a request. Forward proxy clients send an absolute URL.
   * @throws ProxyError
   */
  private async route(
    request: IncomingMessage,
  ): Promise<{ backend: Backend | undefined; path: string }> {
    const { url = "/", headers } = request;
    const site = initiatingSite(request);
    if (
      site !== undefined &&
      site !== normalizeHost(headers.host) &&
      !(await this.router.isTrustedSite(site, normalizeHost(headers.host)))
    ) {
      throw new ProxyError(
        403,
        `Other web sites may only link to what this cluster serves, and not use it${site && `, as ${site} does`}.`,
      );
    }
    const [, host, port = "80", path] =
      /^http:\/\/([^/:]+|\[[^\]]+\])(?::(\d+))?(.*)$/i.exec(url) ?? [];
    if (host) {
      return {
        backend: await this.router.routeForward(normalizeHost(host), Number(port)),
        path: path || "/",
      };
    }
    return {
      backend: await this.router.routeByHost(normalizeHost(headers.host), { secure: false }),
      path: url,
    };
  }
}

function fail(error: Error): never {
  throw error;
}

const toProxyError = (error: unknown): ProxyError =>
  error instanceof ProxyError ? error : new ProxyError(502, (error as Error).message);

/**
 * Connects, with TLS if the backend expects it. Its certificate isn't verified: at best it is valid
 * for cluster-internal names.
 */
async function plainSocket({ tls, connect }: Backend): Promise<Duplex> {
  const socket = await connect();
  return tls === undefined
    ? socket
    : connectTls({ socket, servername: tls, rejectUnauthorized: false });
}

function serializeResponse({ code, headers, body }: LocalResponse): string {
  const lines = Object.entries({
    ...headers,
    connection: "close",
    "content-length": Buffer.byteLength(body),
  }).map(([name, value]) => `${name}: ${value}\r\n`);
  return `HTTP/1.1 ${code} Refused\r\n${lines.join("")}\r\n${body}`;
}
