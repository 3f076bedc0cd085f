import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createSecureServer, type Http2SecureServer, type SecureServerOptions } from "node:http2";
import type { Duplex } from "node:stream";
import type { SecureContextOptions, TLSSocket } from "node:tls";
import { ConnectionLimiter, waitFor } from "@flotilla/base";
import type { TlsPolicy } from "@flotilla/process";
import type { RequestHeaderConfig } from "../authn/request-header.ts";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import type { Certificates, CertificateTexts } from "../tls/certificates.ts";
import { rejectionLog } from "../tls/rejection-log.ts";
import { getCertificateCredentials, identify } from "./credentials.ts";
import { HttpHandler, type HttpHandlerConfig, type HttpHandlerDeps } from "./handler.ts";

export interface HttpConfig extends HttpHandlerConfig {
  host: string;
  port: number;
  requestHeader: RequestHeaderConfig;
  tlsPolicy: TlsPolicy;
}

/**
 * Returns the server's TLS options. TLS accepts client certificates of the CAs for users and for
 * front proxies. credentials.ts determines which of them signed a certificate.
 */
function secureContextOptions(
  { ca, frontProxyCa, ...pair }: CertificateTexts,
  { tlsPolicy }: HttpConfig,
): SecureContextOptions {
  const cas = [ca, frontProxyCa].filter((one) => one !== undefined);
  return { ...pair, ...tlsPolicy, ...(cas.length > 0 ? { ca: cas } : {}) };
}

export interface HttpServer {
  port: number;
  /**
   * Stops accepting connections and requests. Like Go's Server.Shutdown upstream, it then waits up
   * to the request timeout for those in flight, including watches, and closes all connections.
   */
  stop(): Promise<void>;
}

/** Limit for the request line and headers together, as in Go's net/http. */
const MAX_HEADER_BYTES = 1024 * 1024;
const MAX_SESSION_MB = 1024;
const DRAIN_POLL_MS = 20;

/** Serves the Kubernetes API by HTTP/1.1 and HTTP/2 over TLS. */
export async function startHttp(
  deps: HttpHandlerDeps,
  config: HttpConfig,
  certificates: Certificates,
  handler: (call: Call) => Promise<Reply>,
): Promise<HttpServer> {
  const { clock, log } = deps;
  const server = createSecureServer({
    allowHTTP1: true,
    ...secureContextOptions(certificates.current, config),
    ...(certificates.current.ca || certificates.current.frontProxyCa
      ? { requestCert: true, rejectUnauthorized: false }
      : {}),
    // The URL of an exec request contains the whole command line, so it may be long.
    maxHeaderSize: MAX_HEADER_BYTES,
    // Beyond this, Node.js refuses new streams with ENHANCE_YOUR_CALM. Unsent responses count, but
    // those are bounded by the seats that they keep.
    maxSessionMemory: MAX_SESSION_MB,
    settings: { maxConcurrentStreams: 250, maxHeaderListSize: MAX_HEADER_BYTES },
  } as SecureServerOptions);

  const sockets = new Set<TLSSocket>();
  certificates.onRenewed((renewed) => {
    server.setSecureContext(secureContextOptions(renewed, config));
    for (const socket of sockets) identify(socket, renewed, config.requestHeader);
  });
  const httpHandler = new HttpHandler(
    { ...deps, connections: new ConnectionLimiter(server, clock) },
    config,
    handler,
  );

  // An error in one request must not crash the server.
  const logRequestError = (error: Error) => log.error("request lost", { error });
  const logRejected = rejectionLog(clock, log);

  server.on("secureConnection", (socket) => {
    sockets.add(socket);
    identify(socket, certificates.current, config.requestHeader);
    if (!socket.authorized && getCertificateCredentials(socket).badCertificate) {
      logRejected(`failed to verify its certificate: ${socket.authorizationError}`);
    }
    socket.setNoDelay(true);
    socket.on("close", () => sockets.delete(socket));
    socket.on("error", () => {});
  });

  server.on("request", (request, response) => {
    httpHandler
      // Node's HTTP/2 requests and responses implement the HTTP/1 methods, but their types don't
      // declare them.
      .request(request as unknown as IncomingMessage, response as unknown as ServerResponse)
      .catch(logRequestError);
  });
  server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) =>
    httpHandler.upgrade(request, socket, head).catch(logRequestError),
  );
  keepIdleConnections(server);

  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(config.port, config.host, resolve);
  });
  const { port } = server.address() as { port: number };

  return {
    port,
    async stop() {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      httpHandler.drain();

      const polling = { timeoutMs: config.requestTimeoutMs, intervalMs: DRAIN_POLL_MS };
      await waitFor(clock, polling, () => !httpHandler.busy);
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

/**
 * Keeps idle connections open for longer than Node's default of 5 s, since clients reuse them after
 * long pauses.
 */
function keepIdleConnections(server: Http2SecureServer): void {
  // A server that allows HTTP/1 has these settings too, but its type doesn't contain them.
  const http1 = server as unknown as Pick<
    Server,
    "keepAliveTimeout" | "headersTimeout" | "requestTimeout"
  >;
  http1.keepAliveTimeout = 180_000;
  http1.headersTimeout = 32_000;
  http1.requestTimeout = 0;
}
