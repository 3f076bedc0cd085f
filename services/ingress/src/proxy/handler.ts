import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { Clock, Logger, Random } from "@flotilla/base";
import { changeHeaders, type HeaderList, headerPairs, withoutHeaders } from "../routing/change.ts";
import { parseHostHeader } from "../routing/hosts.ts";
import { routedPath } from "../routing/path.ts";
import type { Route, Rule } from "../routing/route.ts";
import { type Entry, matchRequest } from "../routing/table.ts";
import { logLine, type Outcome } from "./access-log.ts";
import { type Call, getHeader, type LocalResponse } from "./call.ts";
import { createChecks } from "./checks.ts";
import type { Forwarded, Forwarder } from "./forwarder.ts";
import { abortResponse, isHopByHop, type Request, type Response, sendHead } from "./messages.ts";
import { ThrottledBody } from "./throttle.ts";

export interface HandlerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  forwarder: Forwarder;
  /** Writes one access log line. */
  accessLog(line: string): void;
  recordRequest(owner: string, code: number, tookMs: number): void;
}

export interface HandlerConfig {
  /**
   * Whether to trust incoming X-Forwarded-* headers, because only another proxy can reach this one.
   */
  useForwardedHeaders: boolean;
}

/** A client connection that requests a protocol upgrade. */
export interface Upgrade {
  protocol: string;
  socket: Duplex;
  head: Buffer;
}

export type Handler = (
  entry: Entry,
  request: Request,
  response: Response,
  upgrade?: Upgrade,
) => Promise<void>;

const NO_LIMITS = { bodyBytes: 0, connectMs: 0, readMs: 0 };

/** Creates the request handler for all ports. */
export function createHandler(deps: HandlerDeps, config: HandlerConfig): Handler {
  const { clock, random, forwarder, log } = deps;
  const checks = createChecks(clock);

  const dispatch = async (
    call: Call,
    upgrade: Upgrade | undefined,
    abortController: AbortController,
  ): Promise<Forwarded | LocalResponse> => {
    for (const check of checks) {
      const found = check(call);
      const rejection = found instanceof Promise ? await found : found;
      if (rejection) return rejection;
    }
    return forwarder.forward(call, upgrade?.protocol, abortController);
  };

  /** Replaces a response if the rule has a custom error page for its status code. */
  const withErrorPage = async (
    found: Forwarded | LocalResponse,
    call: Call,
    entry: Entry,
    abortController: AbortController,
  ): Promise<Forwarded | LocalResponse> => {
    const code = "inbound" in found ? found.inbound.code : found.code;
    if (!call.rule.defaultBackend?.codes.includes(code)) return found;
    if ("inbound" in found) {
      found.inbound.body.on("error", () => {}).destroy();
    }
    // without WWW-Authenticate, browsers wouldn't ask for the password
    else {
      call.extraHeaders.push(...(found.headers ?? []));
    }
    return (await forwarder.errorPage(call, code, abortController)) ?? entry.notFound;
  };

  return async (entry, request, response, upgrade) => {
    const startMs = clock.monotonic();
    const abortController = new AbortController();
    const call = createCall(entry, request, abortController.signal, random, config);

    // Without a reason, every request would pay for the stack trace of a DOMException.
    response.on("close", () => abortController.abort("closed"));
    response.on("error", () => abortController.abort());

    const result = await dispatch(call, upgrade, abortController)
      .then((found) => withErrorPage(found, call, entry, abortController))
      .catch((error): LocalResponse => {
        log.error("request failed", { error, owner: call.rule.owner });
        return { code: 500 };
      });

    const outcome: Outcome = { code: 0, sentBytes: 0, tookMs: 0, nowMs: 0 };
    if ("inbound" in result) {
      const { inbound, target, address, tookMs } = result;
      outcome.code = inbound.code;
      outcome.pod = {
        service: target.service,
        port: target.port,
        address,
        tookMs,
        code: inbound.code,
      };
      await relay(call, result, response, upgrade, outcome, clock);
    } else {
      outcome.code = result.code;
      outcome.sentBytes = sendLocalResponse(call, result, response);
    }

    outcome.tookMs = clock.monotonic() - startMs;
    outcome.nowMs = clock.now();
    deps.recordRequest(call.rule.owner, outcome.code, outcome.tookMs);
    if (call.rule.logged) deps.accessLog(logLine(call, outcome));
  };
}

/** Routes a request and builds its context. */
function createCall(
  entry: Entry,
  request: Request,
  done: AbortSignal,
  random: Random,
  { useForwardedHeaders }: HandlerConfig,
): Call {
  const [path = "/", ...query] = (request.url ?? "/").split("?");
  const search = query.length > 0 ? `?${query.join("?")}` : "";
  const host = parseHostHeader(getHeader(request, "host") ?? getHeader(request, ":authority"));

  const peer = (request.socket.remoteAddress ?? "").replace(/^::ffff:/, "");
  const before = useForwardedHeaders ? getHeader(request, "x-forwarded-for") : undefined;
  const proto = useForwardedHeaders ? getHeader(request, "x-forwarded-proto") : undefined;
  const port = Number(
    (useForwardedHeaders && getHeader(request, "x-forwarded-port")) || entry.publicPort,
  );
  const scheme =
    proto === "https" || (proto === undefined && entry.certificates) ? "https" : "http";

  const routed = routedPath(path);
  const attributes = {
    method: request.method ?? "GET",
    path: routed ?? "",
    query: search.slice(1),
    header: (name: string) => getHeader(request, name),
  };
  const route =
    routed === undefined
      ? BAD_PATH
      : isMisdirected(entry, request, host)
        ? MISDIRECTED
        : matchRequest(entry, host, attributes);
  const { match, rule } = route ?? missingRoute(entry);

  return {
    request,
    match,
    rule,
    url: { scheme, host, port, path, search },
    path: routed ?? path,
    client: before?.split(",", 1).join("").trim() || peer,
    forwardedFor: before ? `${before}, ${peer}` : peer,
    id: getHeader(request, "x-request-id") ?? Buffer.from(random.bytes(16)).toString("hex"),
    done,
    extraHeaders: [],
  };
}

const denyRoute = (code: number, reason: string): Route => {
  const rule: Rule = {
    owner: "",
    logged: true,
    denyAll: { code, reason },
    backends: [],
    noTargetCode: 503,
    limits: NO_LIMITS,
  };
  return { match: { path: { kind: "prefix", value: "/" } }, rule };
};
const BAD_PATH = denyRoute(400, "The path is not valid.");
const MISDIRECTED = denyRoute(421, "This connection was opened for another host.");

/**
 * Returns whether a TLS connection's SNI name belongs to a different listener than the request's
 * host. Browsers reuse a connection for all hosts in its certificate, and a 421 makes them open a
 * new one.
 */
function isMisdirected(
  { certificates, listeners }: Entry,
  { socket }: Request,
  host: string,
): boolean {
  const { servername } = socket as TLSSocket & { servername?: string | false };
  return (
    certificates !== undefined &&
    !!servername &&
    listeners.find(servername) !== listeners.find(host)
  );
}
const missingRoutes = new WeakMap<Entry, Route>();

function missingRoute(entry: Entry): Route {
  const known = missingRoutes.get(entry);
  if (known) return known;
  const route = denyRoute(entry.notFound.code, entry.notFound.body);
  missingRoutes.set(entry, route);
  return route;
}

/**
 * Sends a response generated by the proxy.
 * @returns the length of its body
 */
function sendLocalResponse(
  call: Call,
  { code, headers = [], body }: LocalResponse,
  response: Response,
): number {
  const text =
    code === 204 || (code >= 300 && code < 400)
      ? ""
      : `${body ?? `${code} ${STATUS[code] ?? ""}`.trim()}\n`;
  const length = code === 204 ? [] : ["Content-Length", String(Buffer.byteLength(text))];
  const type = text ? ["Content-Type", "text/plain; charset=utf-8"] : [];
  const all = changeHeaders(
    [...headers, ...call.extraHeaders, ...type, ...length],
    call.rule.responseHeaders,
  );
  // An unread request body would prevent the connection from being reused.
  call.request.resume();
  const noBody = text === "" || call.request.method === "HEAD";
  sendHead(response, code, all, { ended: noBody });
  if (!noBody) response.end(text);
  return noBody ? 0 : text.length;
}

const STATUS: Record<number, string> = {
  401: "Authorization Required",
  403: "Forbidden",
  500: "Internal Server Error",
  502: "Bad Gateway",
  503: "Service Temporarily Unavailable",
  504: "Gateway Time-out",
};

/**
 * Streams a pod's response to the client. Resolves when it is complete or the client has
 * disconnected.
 */
function relay(
  call: Call,
  { inbound }: Forwarded,
  response: Response,
  upgrade: Upgrade | undefined,
  outcome: Outcome,
  clock: Clock,
): Promise<void> {
  const kept = withoutHeaders(inbound.headers, isHopByHop);
  const changed = changeHeaders(
    changeHeaders(kept, call.rule.responseHeaders),
    call.backendHeaders,
  );
  const headers = call.extraHeaders.length > 0 ? overridden(changed, call.extraHeaders) : changed;

  if (inbound.upgraded && upgrade) {
    return spliceSockets(inbound.code, headers, inbound.upgraded, upgrade);
  }

  return new Promise((resolve) => {
    const { body } = inbound;
    const { bandwidth } = call.rule;
    const throttled = bandwidth ? new ThrottledBody(clock, bandwidth) : undefined;
    response.on("close", () => throttled?.destroy());
    response.on("close", resolve);
    response.on("finish", resolve);

    if (inbound.ended) return sendHead(response, inbound.code, headers, { ended: true });
    sendHead(response, inbound.code, headers, { ended: false });

    body.on("data", (chunk: Buffer) => {
      outcome.sentBytes += chunk.length;
    });
    const sent = throttled ? body.pipe(throttled) : body;
    sent.on("end", () => {
      const trailers = inbound.trailers();
      if (trailers.length > 0) response.addTrailers(Object.fromEntries(headerPairs(trailers)));
      response.end();
    });

    body.on("error", () => abortResponse(response));
    body.on("close", () => {
      if (!body.readableEnded) abortResponse(response);
    });
    sent.pipe(response, { end: false });
  });
}

/**
 * Adds the proxy's headers to a pod's response headers. Its CORS headers replace the pod's, because
 * browsers reject responses with duplicates.
 */
function overridden(headers: HeaderList, extraHeaders: HeaderList): HeaderList {
  const names = new Set(headerPairs(extraHeaders).map(([name]) => name.toLowerCase()));
  return [
    ...withoutHeaders(headers, (name) => name.startsWith("access-control-") && names.has(name)),
    ...extraHeaders,
  ];
}

/** Connects both ends after an upgrade. Resolves when either has closed. */
function spliceSockets(
  code: number,
  headers: HeaderList,
  pod: { socket: Duplex; head: Buffer },
  client: Upgrade,
): Promise<void> {
  const lines = headerPairs(headers).map(([name, value]) => `${name}: ${value}`);
  const head = [
    `HTTP/1.1 ${code} Switching Protocols`,
    "Connection: Upgrade",
    `Upgrade: ${client.protocol}`,
    ...lines,
    "",
    "",
  ].join("\r\n");

  client.socket.write(head, "latin1");
  if (pod.head.length > 0) client.socket.write(pod.head);
  if (client.head.length > 0) pod.socket.write(client.head);

  return new Promise((resolve) => {
    for (const [from, to] of [
      [pod.socket, client.socket] as const,
      [client.socket, pod.socket] as const,
    ]) {
      from.on("error", () => to.destroy());
      from.on("close", () => {
        to.destroy();
        resolve();
      });
      from.pipe(to);
    }
  });
}
