import http from "node:http";
import https from "node:https";
import { connect } from "node:net";
import { createSecureContext } from "node:tls";
import { joinHostPort } from "@flotilla/base";
import { type HttpResult, NOT_HTTPS } from "./handler.ts";
import type { HttpTarget } from "./targets.ts";

const MAX_BODY_BYTES = 10 * 1024;

/**
 * Opens a new connection for each probe, as upstream does. On a control plane node, TLS handshakes
 * for probes are more than half of an idle kubelet's work. So the agent caches TLS sessions, all
 * probes share one context, and X25519 comes first, which is faster than OpenSSL's default hybrid
 * with ML-KEM. Probes skip certificate verification, so they need no CAs.
 */
const secure = new https.Agent({
  keepAlive: false,
  secureContext: createSecureContext({ ca: [], ecdhCurve: "X25519:P-256:P-384" }),
});

/** The maximum number of redirects to follow, as in Go's HTTP client. */
const MAX_REDIRECTS = 10;

/**
 * Sends a GET request and follows redirects to the same host, as upstream does.
 * @throws Error with upstream's message
 * @param limit a timeout in milliseconds, or a signal that aborts the request
 */
export async function httpGet(
  target: HttpTarget,
  limit: number | AbortSignal,
): Promise<HttpResult> {
  const signal = typeof limit === "number" ? AbortSignal.timeout(limit) : limit;
  let to = target;
  for (let hops = 0; hops < MAX_REDIRECTS; hops++) {
    const result = await getOnce(to, signal);
    const next = redirected(to, result);
    if (!next) return result;
    to = next;
  }
  throw new Error(`Get "${target.path}": stopped after ${MAX_REDIRECTS} redirects`);
}

function redirected(from: HttpTarget, { status, location }: HttpResult): HttpTarget | undefined {
  const base = `${from.scheme}://${joinHostPort(from.host, from.port)}${from.path}`;
  if (![301, 302, 303, 307, 308].includes(status) || !location || !URL.canParse(location, base)) {
    return undefined;
  }
  const url = new URL(location, base);
  const scheme = url.protocol === "https:" ? "https" : "http";
  if (url.hostname !== new URL(base).hostname) return undefined;
  return {
    ...from,
    scheme,
    port: Number(url.port) || (scheme === "https" ? 443 : 80),
    path: `${url.pathname}${url.search}`,
  };
}

function getOnce(target: HttpTarget, signal: AbortSignal): Promise<HttpResult> {
  const url = `${target.scheme}://${joinHostPort(target.host, target.port)}${target.path}`;

  return new Promise((resolve, reject) => {
    const agent = target.scheme === "https" ? secure : (false as const);
    const options = { headers: allHeaders(target), agent, rejectUnauthorized: false, signal };
    let connection: string | undefined;
    const fail = (error: Error) =>
      reject(new Error(`Get "${url}": ${describeRequestError(target, connection, error)}`));

    const request = (target.scheme === "https" ? https : http).get(url, options, (response) => {
      const chunks: Buffer[] = [];
      let size = 0;
      const result = () =>
        resolve({
          status: response.statusCode ?? 0,
          body: Buffer.concat(chunks).toString("utf8").slice(0, MAX_BODY_BYTES),
          location: response.headers.location,
        });

      response.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        size += chunk.length;
        if (size < MAX_BODY_BYTES) return;
        // The rest isn't needed, and a streaming response would never complete.
        result();
        response.destroy();
      });
      response.on("end", result);
      response.on("error", fail);
    });

    request.on("error", fail);
    // A socket that has been reset no longer knows its addresses.
    request.once("socket", (socket) =>
      socket.once("connect", () => {
        const local = joinHostPort(socket.localAddress ?? "", socket.localPort ?? 0);
        connection = `${local}->${joinHostPort(target.host, target.port)}`;
      }),
    );
  });
}

function allHeaders({ headers, repeated = [] }: HttpTarget): Record<string, string | string[]> {
  const entries = Object.entries(headers).map(([name, first]) => {
    const more = repeated
      .filter((header) => header.name.toLowerCase() === name.toLowerCase())
      .map(({ value }) => value);
    return [name, more.length > 0 ? [first, ...more] : first];
  });
  return Object.fromEntries(entries);
}

/**
 * Describes a failed request in the words of Go's HTTP client.
 * @param connection such as "10.0.0.1:40000->10.0.0.2:80", once it has been established
 */
function describeRequestError(
  { host, port }: HttpTarget,
  connection: string | undefined,
  error: NodeJS.ErrnoException,
): string {
  if (error.name === "AbortError" || error.name === "TimeoutError") {
    return "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";
  }
  // OpenSSL reports one of these, depending on its version, if it receives plain text instead of a
  // handshake.
  if (/wrong version number|packet length too long/.test(error.message)) return NOT_HTTPS;
  // Node.js gives an orderly close before the response this code too, but no system call.
  if (connection && error.code === "ECONNRESET") {
    return error.syscall ? `read tcp ${connection}: read: connection reset by peer` : "EOF";
  }
  return `dial tcp ${joinHostPort(host, port)}: ${reason(error)}`;
}

/**
 * Resolves if a TCP connection can be made.
 * @throws Error with upstream's message
 */
export function tcpConnect(host: string, port: number, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, signal: AbortSignal.timeout(timeoutMs) });
    socket.once("connect", () => {
      socket.destroy();
      resolve();
    });
    socket.on("error", (error) =>
      reject(
        new Error(
          `dial tcp ${joinHostPort(host, port)}: ${error.name === "AbortError" ? "i/o timeout" : reason(error)}`,
        ),
      ),
    );
  });
}

function reason(error: Error): string {
  const code = (error as NodeJS.ErrnoException).code;
  if (code === "ECONNREFUSED") return "connect: connection refused";
  if (code === "EHOSTUNREACH") return "connect: no route to host";
  return error.message;
}
