import type { IncomingMessage, ServerResponse } from "node:http";
import { STATUS_CODES } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { ConnectionLimiter } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { BaseDeps } from "@flotilla/process";
import type { KubeletConfig } from "../config.ts";
import { createAuthFilter } from "./auth-filter.ts";
import { errorResponse, type HandlerRequest, HttpError, TEXT } from "./http.ts";
import { findRoute, type Route } from "./routes.ts";
import type { KubeletMetrics } from "./stats/kubelet-metrics.ts";

export interface NodeServer {
  port: number;
  stop(): Promise<void>;
}

/** How long a client may take to send the header of a request. */
const MAX_HEAD_MS = 60_000;

type Deps = BaseDeps & {
  client: ApiClient | undefined;
  metrics: Pick<KubeletMetrics, "requested">;
};
type Dispatch = (
  request: IncomingMessage,
  connection: Duplex | ServerResponse,
) => Promise<{ call: HandlerRequest; route: Route }>;

/**
 * Serves the kubelet's HTTPS port. Each request goes through the same steps:
 * 1. Authentication, by client certificate or token.
 * 2. Authorization, delegated to the API server.
 * 3. Routing to a handler.
 * @throws Error if the port is in use
 */
export async function startNodeServer(
  deps: Deps,
  config: Pick<KubeletConfig, "nodeName" | "server">,
  routes: readonly Route[],
): Promise<NodeServer> {
  const { tls, port, address } = config.server;
  const server = createServer({
    cert: tls?.cert,
    key: tls?.key,
    ca: tls?.clientCA,
    ...tls?.policy,
    requestCert: tls?.clientCA !== undefined,
    // A client without a certificate may still have a token.
    rejectUnauthorized: false,
    headersTimeout: MAX_HEAD_MS,
    // The URL of an exec request contains the whole command line. This is the limit of Go's
    // net/http.
    maxHeaderSize: 1024 * 1024,
  });

  const dispatch = createDispatcher(
    deps,
    config,
    routes,
    new ConnectionLimiter(server, deps.clock),
  );
  server.on(
    "request",
    (request: IncomingMessage, response: ServerResponse) =>
      void serveRequest(dispatch, request, response),
  );

  const upgraded = new Set<Duplex>();
  server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    upgraded.add(socket);
    socket.on("close", () => upgraded.delete(socket));
    void serveUpgrade(dispatch, request, socket, head);
  });

  await new Promise<void>((resolve, reject) =>
    server.once("error", reject).listen(Math.max(0, port), address, resolve),
  );
  return {
    port: (server.address() as AddressInfo).port,
    async stop() {
      server.close();
      server.closeAllConnections();
      for (const socket of upgraded) socket.destroy();
    },
  };
}

/**
 * Returns the function that takes each request through the steps above, and records its metrics
 * when the connection closes.
 */
function createDispatcher(
  deps: Deps,
  config: Pick<KubeletConfig, "nodeName" | "server">,
  routes: readonly Route[],
  connections: ConnectionLimiter,
): Dispatch {
  const { clock, metrics } = deps;
  const admit = createAuthFilter(deps, config);
  return async (request, connection) => {
    const closed = new AbortController();
    const startedMs = clock.monotonic();
    const { pathname: path, searchParams: query } = parseRequestUrl(request);
    connection.on("close", () => closed.abort());
    await admit(request, path);
    connections.markAuthenticated(request.socket);
    const { route, params } = findRoute(routes, request.method ?? "GET", path);
    const name = route.path.split("/:")[0]!.replace(/^\/|\/\*$/g, "");
    const isLong = route.upgrade !== undefined || query.has("follow");
    connection.on("close", () =>
      metrics.requested(request.method ?? "GET", name, isLong, clock.monotonic() - startedMs),
    );
    return { call: { request, params, path, query, signal: closed.signal }, route };
  };
}

async function serveRequest(
  dispatch: Dispatch,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  response.on("error", () => {});
  try {
    const { call, route } = await dispatch(request, response);
    if (!route.handler) throw new HttpError(400, "Upgrade request required");
    await route.handler(call, response);
  } catch (error) {
    if (response.headersSent) return void response.destroy();
    const { code, text } = errorResponse(error);
    response
      .writeHead(code, { "Content-Type": TEXT, "Content-Length": Buffer.byteLength(text) })
      .end(text);
  }
}

async function serveUpgrade(
  dispatch: Dispatch,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  socket.on("error", () => {});
  try {
    const { call, route } = await dispatch(request, socket);
    if (!route.upgrade) throw new HttpError(400, "this path does not take an upgrade");
    await route.upgrade(call, socket, head);
  } catch (error) {
    const { code, text } = errorResponse(error);
    const fields = [
      "Connection: close",
      `Content-Type: ${TEXT}`,
      `Content-Length: ${Buffer.byteLength(text)}`,
    ];
    socket.end([`HTTP/1.1 ${code} ${STATUS_CODES[code]}`, ...fields, "", text].join("\r\n"));
  }
}

function parseRequestUrl({ url = "/" }: IncomingMessage): URL {
  const parsed = URL.parse(url, "https://kubelet");
  if (parsed) return parsed;
  throw new HttpError(400, "malformed request target");
}
