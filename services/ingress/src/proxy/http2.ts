import http2 from "node:http2";
import type { Clock, Timer } from "@flotilla/base";
import { headerPairs, withoutHeaders } from "../routing/change.ts";
import { splitAddress } from "./balancer.ts";
import { isHopByHop } from "./messages.ts";
import { AttemptError, type Inbound, type Outbound, type Transport } from "./transport.ts";

const IDLE_MS = 60_000;
const { NGHTTP2_REFUSED_STREAM, NGHTTP2_CANCEL, NGHTTP2_FLAG_END_STREAM } = http2.constants;

/**
 * Sends requests to pods by HTTP/2, which gRPC needs. All requests to a pod share one connection.
 */
export function createHttp2(clock: Clock): Transport {
  const sessions = new Map<string, http2.ClientHttp2Session>();

  const connect = (outbound: Outbound): Promise<http2.ClientHttp2Session> => {
    const { address, protocol } = outbound;
    const key = `${protocol} ${address}`;
    const known = sessions.get(key);
    if (known && !known.closed && !known.destroyed) {
      return waitUntilConnected(known, outbound, clock);
    }
    const { host, port } = splitAddress(address);
    const authority = `${protocol === "h2" ? "https" : "http"}://${host.includes(":") ? `[${host}]` : host}:${port}`;
    const session = http2.connect(authority, { rejectUnauthorized: false });
    sessions.set(key, session);
    session.setMaxListeners(0); // each request that waits for the connection adds some
    session.on("error", () => {}); // every request gets its own error
    session.setTimeout(IDLE_MS, () => session.close());
    const forget = () => {
      if (sessions.get(key) === session) sessions.delete(key);
    };
    session.on("close", forget);
    session.on("goaway", forget);
    return waitUntilConnected(session, outbound, clock);
  };

  return {
    async send(outbound) {
      const session = await connect(outbound);
      return new Promise((resolve, reject) => start(session, outbound, resolve, reject));
    },
    close() {
      for (const session of sessions.values()) session.destroy();
    },
  };
}

/** Resolves when the session can take requests. */
function waitUntilConnected(
  session: http2.ClientHttp2Session,
  { connectMs }: Outbound,
  clock: Clock,
): Promise<http2.ClientHttp2Session> {
  if (!session.connecting) return Promise.resolve(session);
  return new Promise((resolve, reject) => {
    const onTimeout = () =>
      session.destroy(new AttemptError("connect timeout", { retryable: true, timedOut: true }));
    const timer: Timer = clock.setTimeout(onTimeout, connectMs);
    const failed = (error?: Error) => {
      timer.cancel();
      reject(
        error instanceof AttemptError
          ? error
          : new AttemptError(error?.message ?? "connection closed", { retryable: true }),
      );
    };
    session.once("error", failed);
    session.once("close", () => failed());
    session.once("connect", () => {
      timer.cancel();
      session.off("error", failed);
      resolve(session);
    });
  });
}

function start(
  session: http2.ClientHttp2Session,
  outbound: Outbound,
  resolve: (inbound: Inbound) => void,
  reject: (error: AttemptError) => void,
): void {
  const { body, signal, readMs } = outbound;
  const headers: http2.OutgoingHttpHeaders = {
    ":method": outbound.method,
    ":path": outbound.path,
    ":scheme": outbound.protocol === "h2" ? "https" : "http",
  };

  const endToEnd = withoutHeaders(outbound.headers, isHopByHop);
  for (const [rawName, value] of headerPairs(endToEnd)) {
    const name = rawName.toLowerCase();
    if (name === "host") {
      headers[":authority"] = value;
    } else if (name !== "te" || value === "trailers") {
      const before = headers[name];
      headers[name] =
        before === undefined ? value : `${before}${name === "cookie" ? "; " : ", "}${value}`;
    }
  }

  const stream = session.request(headers, { endStream: body === undefined });
  let trailers: string[] = [];
  let responded = false;

  const abort = () => stream.close(NGHTTP2_CANCEL);
  signal.addEventListener("abort", abort, { once: true });
  if (readMs > 0) {
    stream.setTimeout(readMs, () => {
      if (stream.readableLength === 0) abort(); // otherwise the client is slow, not the pod
    });
  }

  stream.on("trailers", (_headers, _flags, raw: string[]) => {
    trailers = raw;
  });
  stream.on("response", (head, flags, raw: string[]) => {
    responded = true;
    resolve({
      code: Number(head[":status"]),
      headers: withoutHeaders(raw, (name) => name.startsWith(":")),
      body: stream,
      ended: (flags & NGHTTP2_FLAG_END_STREAM) !== 0,
      trailers: () => trailers,
    });
  });

  let failure: Error | undefined;
  stream.on("error", (error) => {
    failure = error;
  });

  stream.on("close", () => {
    signal.removeEventListener("abort", abort);
    if (responded) return;
    body?.unpipe(stream);
    const timedOut = stream.rstCode === NGHTTP2_CANCEL;
    reject(
      new AttemptError(failure?.message ?? "no response", {
        retryable: stream.rstCode === NGHTTP2_REFUSED_STREAM && !body,
        timedOut,
      }),
    );
  });

  body?.pipe(stream);
}
