import type { HttpTransport } from "@flotilla/client/rest/http-transport.ts";
import { Client } from "undici";

/** The destination of HTTP requests. */
export interface Destination {
  url: URL;
  /** A Unix socket that forwards to the destination, if the host can't reach it directly. */
  socketPath?: string;
  /** Whether any certificate is accepted. */
  isUnverified?: boolean | undefined;
}

/**
 * How long an idle connection stays open, as in Go's net/http. A shorter timeout in the server's
 * Keep-Alive header takes precedence.
 */
const IDLE_TIMEOUT_MS = 90_000;

/**
 * Creates one HTTP/1.1 connection, which opens with the first request, and again if the server has
 * closed it. Requests are never retried, and only their signal limits their duration. Aborting a
 * request closes the connection for good.
 */
export function createHttpConnection({
  url,
  socketPath,
  isUnverified,
}: Destination): HttpTransport {
  const closed = new AbortController();
  const client = new Client(url.origin, {
    allowH2: false,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
    headersTimeout: 0,
    bodyTimeout: 0,
    // Destroying the client doesn't end a connection attempt.
    connect: {
      timeout: 0,
      signal: closed.signal,
      rejectUnauthorized: !isUnverified,
      ...(socketPath && { socketPath }),
    },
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
