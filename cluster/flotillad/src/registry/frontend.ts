import {
  createServer,
  type IncomingMessage,
  request,
  type Server,
  type ServerResponse,
} from "node:http";
import { pipeline } from "node:stream";

const LOOPBACK_HOST = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i;
const MAX_CONNECTIONS = 512;
const IDLE_TIMEOUT_MS = 300_000;

/**
 * Returns whether a website may have made a browser send this request. A site can point its own
 * name at 127.0.0.1 (DNS rebinding). Under any other name, browsers add Origin to the requests that
 * write.
 */
const mayBeFromWebsite = ({ headers }: IncomingMessage): boolean =>
  !LOOPBACK_HOST.test(headers.host ?? "") || headers.origin !== undefined;

/**
 * Creates a reverse proxy for the registry's Unix socket. The registry has no login, so the proxy
 * keeps websites out.
 */
export function createFrontend(socketPath: string): Server {
  // A layer is uploaded in one request, which may take any time.
  const server = createServer(
    { requestTimeout: 0, headersTimeout: 60_000 },
    (incoming, response) => {
      if (mayBeFromWebsite(incoming)) {
        return sendError(
          response,
          403,
          "DENIED",
          "this registry only serves the name localhost, and no websites",
        );
      }

      const { method, url: path } = incoming;
      // If the registry closed the socket with its response, the write that ends the request could
      // fail with EPIPE before that is read.
      const headers = { ...incoming.headers, connection: "keep-alive" };
      const upstream = request({ socketPath, method, path, headers, agent: false }, (reply) => {
        response.writeHead(reply.statusCode ?? 502, reply.headers);
        pipeline(reply, response, () => {}); // an error closes both connections
      });

      upstream.on("error", () => {
        if (!response.headersSent) {
          sendError(response, 503, "UNAVAILABLE", "the registry is not running");
        }
      });
      response.on("close", () => upstream.destroy());
      incoming.pipe(upstream);
    },
  );

  server.maxConnections = MAX_CONNECTIONS;
  server.timeout = IDLE_TIMEOUT_MS;
  return server;
}

/**
 * Responds in the error format of the OCI distribution specification, which clients show to the
 * user.
 */
function sendError(response: ServerResponse, status: number, code: string, message: string): void {
  response.writeHead(status, { "content-type": "application/json", connection: "close" });
  response.end(JSON.stringify({ errors: [{ code, message }] }));
}
