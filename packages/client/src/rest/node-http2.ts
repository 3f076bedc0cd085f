import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from "node:http2";
import { createSecureContext } from "node:tls";
import type { Clock } from "@flotilla/base";
import { keepAlive } from "@flotilla/rpc";
import { HANDSHAKE_TIMEOUT_MS, HEALTH_CHECK } from "../client-go.ts";
import type { TlsConfig } from "../kubeconfig.ts";
import type { HttpRequest, HttpResponse, HttpTransport } from "./http-transport.ts";

/** Every server should allow this many streams on a connection (RFC 9113, §6.5.2). */
const MAX_STREAMS = 100;

/**
 * Creates an HttpTransport that uses HTTP/2 over TLS, for clients with thousands of watches. With
 * HTTP/1.1 each would need its own connection. As in client-go, another connection is opened when
 * the others have no stream left.
 * @throws Error if the server's URL isn't https
 */
export function createNodeHttp2(server: string, tls: TlsConfig, clock: Clock): HttpTransport {
  const base = new URL(server);
  if (base.protocol !== "https:") {
    throw new Error(`the API server must use HTTPS, but its address is ${server}`);
  }

  const options = {
    secureContext: createSecureContext({ ca: tls.ca, cert: tls.cert, key: tls.key }),
    rejectUnauthorized: !tls.insecureSkipVerify,
    ...(tls.serverName ? { servername: tls.serverName } : {}),
  };
  const prefix = base.pathname.replace(/\/$/, "");
  const connections = new Set<{ session: ClientHttp2Session; streams: number }>();

  const available = () => {
    for (const each of connections) {
      if (each.streams < MAX_STREAMS && !each.session.closed && !each.session.destroyed) {
        return each;
      }
    }
    const added = { session: connect(base.origin, options), streams: 0 };
    // The streams report the connection's error.
    added.session.on("error", () => {}).on("close", () => connections.delete(added));
    checkHealth(added.session, clock);
    connections.add(added);
    return added;
  };

  return {
    async request(request) {
      const connection = available();
      const headers = {
        ":method": request.method,
        ":path": prefix + request.path,
        ...request.headers,
      };
      const stream = connection.session.request(headers, {
        endStream: !request.body,
        signal: request.signal,
      });

      connection.streams++;
      stream.on("close", () => connection.streams--);
      return exchange(stream, request);
    },
    close() {
      for (const { session } of connections) session.destroy();
    },
  };
}

/** Destroys a session whose handshake takes too long, or whose server falls silent. */
function checkHealth(session: ClientHttp2Session, clock: Clock): void {
  const close = (error: Error) => session.destroy(error);
  const handshake = clock.setTimeout(
    () => close(new Error("TLS handshake timeout")),
    HANDSHAKE_TIMEOUT_MS,
  );
  session.once("close", () => handshake.cancel());

  session.once("connect", (_, socket) => {
    handshake.cancel();
    const connection = {
      get activityCount() {
        return socket.bytesRead;
      },
      ping(onAck: () => void) {
        if (!session.destroyed) session.ping((error) => error || onAck());
      },
      close,
    };
    session.once("close", keepAlive(connection, clock, HEALTH_CHECK));
  });
}

function exchange(
  stream: ClientHttp2Stream,
  { body, timeoutMs }: HttpRequest,
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    stream.setTimeout(timeoutMs, () =>
      stream.destroy(new Error(`no response within ${timeoutMs} ms`)),
    );
    const onClose = () => reject(new Error("the server closed the stream without a response"));
    stream.on("close", onClose).on("error", reject);
    stream.on("response", (headers) => {
      stream.off("close", onClose);
      resolve({ status: Number(headers[constants.HTTP2_HEADER_STATUS]), headers, body: stream });
    });
    if (body) stream.end(body);
  });
}
