import http from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import type { Clock } from "@flotilla/base";
import { splitAddress } from "./balancer.ts";
import { AttemptError, type Inbound, type Outbound, type Transport } from "./transport.ts";

/**
 * Idle connections to each pod that are kept for the next request, as many as ingress-nginx keeps
 * in total.
 */
const MAX_IDLE = 320;
/**
 * Idle timeout. It is shorter than the idle timeout of common servers, which could otherwise close
 * a connection while a request is being sent.
 */
const IDLE_MS = 4_000;

/** Sends requests to pods by HTTP/1.1. */
export function createHttp1(clock: Clock): Transport {
  const options = {
    keepAlive: true,
    maxFreeSockets: MAX_IDLE,
    timeout: IDLE_MS,
    scheduling: "lifo",
  } as const;
  const plain = new http.Agent(options);
  // Like nginx by default, don't verify pods' certificates, which are rarely signed by a public CA.
  const secure = new https.Agent({ ...options, rejectUnauthorized: false });
  return {
    send: (outbound) =>
      new Promise((resolve, reject) =>
        start(outbound, outbound.protocol === "https" ? secure : plain, clock, resolve, reject),
      ),
    close() {
      plain.destroy();
      secure.destroy();
    },
  };
}

function start(
  outbound: Outbound,
  agent: http.Agent | https.Agent,
  clock: Clock,
  resolve: (inbound: Inbound) => void,
  reject: (error: AttemptError) => void,
): void {
  const { body, signal, upgrade, readMs } = outbound;
  const { host, port } = splitAddress(outbound.address);
  const isTls = outbound.protocol === "https";
  const headers = upgrade
    ? [...outbound.headers, "Connection", "Upgrade", "Upgrade", upgrade]
    : outbound.headers;
  const request = (isTls ? https : http).request({
    agent,
    host,
    port,
    method: outbound.method,
    path: outbound.path,
    headers,
    setHost: false,
  });
  let connected = false;
  let received: http.IncomingMessage | undefined;
  const abort = () => {
    // The signal also aborts after a success, and creating an error is expensive.
    if (!request.destroyed) request.destroy(new AttemptError("aborted", { timedOut: true }));
  };
  signal.addEventListener("abort", abort, { once: true });

  const connect = (socket: Socket) => {
    const begin = () => {
      connected = true;
      timer?.cancel();
      // The body is only read once connected, so that the request can be retried on another pod if
      // the connection fails.
      if (body) body.pipe(request);
    };
    const onTimeout = () =>
      request.destroy(new AttemptError("connect timeout", { retryable: true, timedOut: true }));
    const timer = socket.connecting ? clock.setTimeout(onTimeout, outbound.connectMs) : undefined;
    if (!timer) return begin();
    socket.once(isTls ? "secureConnect" : "connect", begin);
    socket.once("close", () => timer.cancel());
  };
  request.on("socket", connect);
  if (readMs > 0) {
    request.setTimeout(readMs, () => {
      if (received?.readableLength) return; // the client is slow, not the pod
      request.destroy(new AttemptError(`no response within ${readMs} ms`, { timedOut: true }));
    });
  }
  request.on("response", (response) => {
    received = response;
    response.on("close", () => signal.removeEventListener("abort", abort));
    resolve({
      code: response.statusCode!,
      headers: response.rawHeaders,
      body: response,
      ended: false,
      trailers: () => response.rawTrailers,
    });
  });
  request.on("upgrade", (response, socket, head) => {
    received = response;
    const upgraded = { socket, head };
    resolve({
      code: response.statusCode!,
      headers: response.rawHeaders,
      body: response,
      ended: true,
      trailers: () => [],
      upgraded,
    });
  });
  request.on("error", (error) => {
    signal.removeEventListener("abort", abort);
    if (received) return; // the reader of the response gets this error from the response itself
    body?.unpipe(request);
    // A pod may close an idle connection just as it is being reused.
    const raced =
      request.reusedSocket && !body && (error as NodeJS.ErrnoException).code === "ECONNRESET";
    const retryable =
      !connected || (raced && /^(GET|HEAD|OPTIONS|PUT|DELETE)$/.test(outbound.method));
    reject(error instanceof AttemptError ? error : new AttemptError(error.message, { retryable }));
  });
  if (!body) request.end();
}
