import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";
import { Client } from "undici";

/**
 * How long an idle connection stays open, as in Go's net/http. A shorter timeout in the server's
 * Keep-Alive header takes precedence.
 */
const IDLE_TIMEOUT_MS = 90_000;

/**
 * Creates one HTTP/1.1 connection, which opens with the first request, and again if the server has
 * closed it. Requests are never retried, and only their signal limits their duration. Aborting a
 * request closes the connection for good.
 *
 * @param socketPath a Unix socket that leads to the server, if its address can't be reached
 *   directly
 */
export function createHttpConnection(origin: string, socketPath?: string): HttpTransport {
  const closed = new AbortController();
  const client = new Client(origin, {
    allowH2: false,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
    headersTimeout: 0,
    bodyTimeout: 0,
    // Destroying the client doesn't end a connection attempt.
    connect: { timeout: 0, signal: closed.signal, ...(socketPath && { socketPath }) },
  });

  const close = () => {
    void client.destroy();
    closed.abort();
  };

  return {
    close,
    async request({ method, path, headers, body = null, signal }) {
      signal?.throwIfAborted();
      signal?.addEventListener("abort", close, { once: true });

      const response = await client.request({ method, path, headers, body });
      return { status: response.statusCode, headers: response.headers, body: response.body };
    },
  };
}
