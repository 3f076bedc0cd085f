import http, {
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from "node:http";
import type { AddressInfo } from "node:net";
import { beforeFirst, ConnectionLimiter, errorMessage } from "@flotilla/base";
import { type HealthCheck, healthPage } from "./health.ts";

/** The response of a simple endpoint, such as a health check or metrics. */
export interface Page {
  code: number;
  body: string;
  /** Defaults to plain text. */
  type?: string;
  headers?: Record<string, string>;
}

const NOT_FOUND: Page = { code: 404, body: "404 page not found\n" };

export interface Listening {
  port: number;
  /** Stops listening, and closes all open connections. */
  close(): void;
}

/**
 * Serves simple endpoints over plain HTTP. Without an address it listens on all interfaces.
 * @param handler returns the response for a path (without its query), or undefined for 404.
 *   `accept` is the Accept header
 * @throws Node's system error if the address can't be bound
 */
export function servePages(
  address: string | undefined,
  port: number,
  handler: (path: string, accept: string | undefined) => Promise<Page | undefined>,
): Promise<Listening> {
  const server = http.createServer(
    failingWith500(async (request, response) => {
      const path = beforeFirst(request.url ?? "/", "?");
      const {
        code,
        body,
        type = "text/plain; charset=utf-8",
        headers,
      } = (await handler(path, request.headers.accept)) ?? NOT_FOUND;
      response
        .writeHead(code, { "content-type": type, "x-content-type-options": "nosniff", ...headers })
        .end(body);
    }),
  );
  return listenOn(server, address, port);
}

/** Serves /healthz, /livez and /readyz over plain HTTP. `checks` is called for each request. */
export function serveHealth(
  address: string | undefined,
  port: number,
  checks: () => HealthCheck[],
): Promise<Listening> {
  return servePages(address, port, async (path) =>
    /^\/(healthz|livez|readyz)(\/|$)/.test(path)
      ? healthPage(path, checks(), new URLSearchParams())
      : undefined,
  );
}

/**
 * Turns a handler's error into a response. As an unhandled rejection, it would terminate the
 * process.
 */
export function failingWith500(
  handle: (request: IncomingMessage, response: ServerResponse) => Promise<unknown>,
): RequestListener {
  return (request, response) => {
    handle(request, response).catch((error) => {
      if (response.headersSent) {
        response.destroy();
      } else {
        response
          .writeHead(500, { "content-type": "text/plain; charset=utf-8" })
          .end(`${errorMessage(error)}\n`);
      }
    });
  };
}

/**
 * Resolves when the server listens, with a bounded number of connections. Port 0 chooses a free
 * one.
 */
export function listenOn(
  server: Server,
  address: string | undefined,
  port: number,
): Promise<Listening> {
  new ConnectionLimiter(server);
  return listen(server, address, port);
}

/** Works like `listenOn`, for a server that has its own `ConnectionLimiter`. */
export function listen(
  server: Server,
  address: string | undefined,
  port: number,
): Promise<Listening> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, address, () => {
      server.off("error", reject);
      resolve({
        port: (server.address() as AddressInfo).port,
        close() {
          server.close();
          server.closeAllConnections();
        },
      });
    });
  });
}
