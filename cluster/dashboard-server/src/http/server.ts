import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { ConnectionLimiter, type Logger, replyToPings } from "@flotilla/base";
import { NoSuchFaultError, UsageError } from "@flotilla/control/errors.ts";
import { listenOnFreePort } from "@flotilla/process/free-port.ts";
import { type WebSocket, WebSocketServer } from "ws";
import { sendAsset } from "./assets.ts";
import { type Authenticator, splitTarget } from "./auth.ts";
import { forwardRequest, forwardUpgrade, getForwardedName } from "./forward.ts";
import { HtmlPage, NotFoundError, type RouteHandler } from "./handler.ts";

const MAX_BODY_BYTES = 1024 * 1024;
/** Limits WebSocket messages. The largest ones are text pasted into a terminal. */
const MAX_MESSAGE_BYTES = 1024 * 1024;

const SECURITY = {
  "content-security-policy": [
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'; connect-src 'self'",
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  ].join("; "),
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "x-frame-options": "DENY",
};

export interface HttpServerConfig {
  access: Authenticator;
  /** The directory with the dashboard's bundle. */
  assets: string;
  /** Handlers by method and first path segment: "GET history", "DELETE faults". */
  routes: Record<string, RouteHandler>;
  /** WebSocket handlers by path. */
  sockets: Record<string, (socket: WebSocket, query: URLSearchParams) => void>;
  /** Returns the dashboard port of the temporary cluster with this name, if there is one. */
  findTemporaryPort?: (name: string) => number | undefined;
}

/** The dashboard's HTTP server. `Authenticator` checks every request first. */
export class HttpServer {
  private readonly config: HttpServerConfig;
  private readonly log: Logger;
  private readonly host: string;
  private readonly server: Server;
  private readonly connections: ConnectionLimiter;
  private readonly webSockets = new WebSocketServer({
    noServer: true,
    autoPong: false,
    perMessageDeflate: false,
    maxPayload: MAX_MESSAGE_BYTES,
  });

  constructor(config: HttpServerConfig, log: Logger, host = "127.0.0.1") {
    this.host = host;
    this.config = config;
    this.log = log;
    this.server = createServer((request, response) => {
      this.serve(request, response).catch((error) => this.fail(response, error));
    });
    this.connections = new ConnectionLimiter(this.server);
    this.server.on("upgrade", (request, socket, head) => this.upgrade(request, socket, head));
  }

  /** Listens on the first free port starting at `preferredPort`, and returns it. */
  listen(preferredPort: number): Promise<number> {
    return listenOnFreePort(this.server, this.host, preferredPort);
  }

  close(): void {
    for (const socket of this.webSockets.clients) socket.terminate();
    this.server.close();
    this.server.closeAllConnections();
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const forwardPort = this.findForwardPort(request);
    if (forwardPort) return forwardRequest(request, response, forwardPort);

    for (const [name, value] of Object.entries(SECURITY)) response.setHeader(name, value);
    const { access, assets, routes } = this.config;
    const crossSite = access.checkOrigin(request);
    const loginHeaders = crossSite ? undefined : access.login(request);
    if (loginHeaders) return void response.writeHead(200, loginHeaders).end();
    // Browsers request this icon right after opening the link, before they have the cookie.
    if (!crossSite && request.url === "/favicon.ico") return void response.writeHead(204).end();
    const rejection = crossSite ?? access.checkRequest(request);
    if (rejection) return text(response, rejection.code, rejection.message);
    this.connections.markAuthenticated(request.socket);

    const { method = "GET" } = request;
    const { path, query } = this.target(request);
    const [first = "", ...rest] = path.split("/");
    const handler = routes[`${method} ${first}`];
    if (handler) {
      const found = await handler(
        query,
        method === "POST" ? await readJson(request) : undefined,
        rest.join("/"),
      );
      response.setHeader("cache-control", "no-store");
      if (typeof found === "string") return text(response, 200, found);
      if (found instanceof HtmlPage) {
        return void response.writeHead(200, found.headers()).end(found.html);
      }
      response.writeHead(200, { "content-type": "application/json" }).end(JSON.stringify(found));
      return;
    }
    const isRead = method === "GET" || method === "HEAD";
    if (isRead && (await sendAsset(assets, path || "index.html", request, response))) return;
    throw new NotFoundError(`there is no ${method} /${path}`);
  }

  private upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on("error", () => {});
    const forwardPort = this.findForwardPort(request);
    if (forwardPort) return void forwardUpgrade(request, socket, head, forwardPort);

    const rejection = this.config.access.checkRequest(request);
    const { path, query } = this.target(request);
    const accept = this.config.sockets[path];
    if (rejection || !accept) {
      const [code, message] = rejection
        ? [rejection.code, rejection.message]
        : [404, "there is no such WebSocket\n"];
      return void socket.end(
        `HTTP/1.1 ${code} Refused\r\nConnection: close\r\nContent-Length: ${Buffer.byteLength(message)}\r\n\r\n${message}`,
      );
    }
    this.connections.markAuthenticated(request.socket);
    this.webSockets.handleUpgrade(request, socket, head, (connection) => {
      replyToPings(connection);
      connection.on("error", () => {});
      accept(connection, query);
    });
  }

  private findForwardPort(request: IncomingMessage): number | undefined {
    const name = getForwardedName(request);
    return name ? this.config.findTemporaryPort?.(name) : undefined;
  }

  private target(request: IncomingMessage): { path: string; query: URLSearchParams } {
    const { path, query } = splitTarget(request);
    return { path: path.slice(this.config.access.path.length), query };
  }

  private fail(response: ServerResponse, error: unknown): void {
    const code =
      error instanceof NotFoundError || error instanceof NoSuchFaultError
        ? 404
        : error instanceof UsageError
          ? 400
          : 500;
    if (code === 500) this.log.warn("dashboard request failed", { error });
    if (response.headersSent) return void response.destroy();
    response
      .writeHead(code, { "content-type": "application/json" })
      .end(JSON.stringify({ message: (error as Error).message }));
  }
}

function text(response: ServerResponse, code: number, body: string): void {
  response.writeHead(code, { "content-type": "text/plain; charset=utf-8" }).end(body);
}

/**
 * Reads a request's body as JSON.
 * @throws UsageError if the body is too large or isn't JSON
 */
async function readJson(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_BODY_BYTES) throw new UsageError("the request is too large");
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString("utf8"));
  } catch (cause) {
    throw new UsageError("the request is not JSON", { cause });
  }
}
