import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2ServerRequest } from "node:http2";
import type { Duplex } from "node:stream";
import { apiError, jsonText } from "@flotilla/api";
import {
  type Clock,
  type ConnectionLimiter,
  type Logger,
  parseDuration,
  type Random,
  type Timer,
} from "@flotilla/base";
import type { Call } from "../request/call.ts";
import { PlainTextError } from "../request/errors.ts";
import { type Format, negotiate } from "../request/negotiate.ts";
import type { Reply, StreamResponse } from "../request/reply.ts";
import { isLongRunning } from "../request/request-info.ts";
import { createHttpCall, Disconnection } from "./call.ts";
import type { RequestMetrics } from "./metrics.ts";
import { hasProtobuf, isStreamed, listChunks, render, renderStatus } from "./render.ts";
import {
  isIndented,
  send,
  sendChunks,
  statusHeaders,
  toStatus,
  warningHeaders,
} from "./respond.ts";
import { writeWatch } from "./watch-writer.ts";
import { acceptWebSocket, isWebSocketUpgrade } from "./websocket-response.ts";

export interface HttpHandlerConfig {
  /** Timeout for all requests except watches and streams. */
  requestTimeoutMs: number;
  /**
   * Probability from 0 to 1 that a request makes its HTTP/2 client open a new connection, which may
   * lead to another server.
   */
  goawayChance: number;
}

export interface HttpHandlerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  metrics: RequestMetrics;
  connections?: ConnectionLimiter;
}

type Handler = (call: Call) => Promise<Reply>;

/** Converts HTTP requests to calls for the handler, and its replies to HTTP responses. */
export class HttpHandler {
  private readonly deps: HttpHandlerDeps;
  private readonly config: HttpHandlerConfig;
  private readonly handler: Handler;
  private running = 0;
  private stopping = false;
  /**
   * Retains the latest response per HTTP version; it is never read. If an idle server has none, V8
   * discards the hidden classes of requests and responses, and may keep them in dictionary mode
   * from then on. Requests then take about 10% longer.
   */
  private readonly latest: ServerResponse[] = [];

  constructor(deps: HttpHandlerDeps, config: HttpHandlerConfig, handler: Handler) {
    this.deps = deps;
    this.config = config;
    this.handler = handler;
  }

  /** Returns whether requests are in flight, including watches, but not upgraded connections. */
  get busy(): boolean {
    return this.running > 0;
  }

  /**
   * Starts draining. From now on, only long-running requests are served, and clients are told to
   * reconnect.
   */
  drain(): void {
    this.stopping = true;
  }

  async request(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { clock, log, metrics } = this.deps;
    this.latest[request.httpVersionMajor] = response;

    const disconnection = new Disconnection();
    // The timeout also covers the sending of the response, which a client may never read.
    let timer: Timer | undefined;
    this.running++;
    response.once("close", () => {
      this.running--;
      timer?.cancel();
      disconnection.signalDisconnect();
    });
    response.on("error", () => {});
    if (response.socket === null) closeWithConnection(request, response);

    const call = createHttpCall(request, disconnection, this.deps);
    if (!call) return badRequest(request, response);
    this.maybeGoAway(request, response);

    const done = metrics.begin(call.info, call);

    const requestedMs = parseDuration(call.query.get("timeout") ?? "");
    const limitMs =
      requestedMs !== undefined && requestedMs > 0
        ? Math.min(requestedMs, this.config.requestTimeoutMs)
        : this.config.requestTimeoutMs;
    timer = isLongRunning(call)
      ? undefined
      : clock.setTimeout(() => this.timeOut(request, response, call, disconnection), limitMs);

    try {
      if (timer && this.stopping) throw shuttingDown();
      if (timer && requestedMs === undefined) rejectInvalidTimeout(call);
      const reply = await this.handler(call);
      await this.reply(request, response, call, reply);
      done(response.statusCode);
    } catch (error) {
      const status = toStatus(error, log);
      done(status.code);
      if (response.headersSent) {
        response.destroy();
      } else {
        const { contentType, body } =
          error instanceof PlainTextError ? error : renderStatus(status, call.accept);
        this.discardBody(request, response);
        await send(request, response, status.code, contentType, body, {
          ...buildResponseHeaders(call),
          ...statusHeaders(status),
        });
      }
    }
  }

  private async reply(
    request: IncomingMessage,
    response: ServerResponse,
    call: Call,
    reply: Reply,
  ): Promise<void> {
    switch (reply.type) {
      case "document":
        return send(request, response, reply.code, reply.contentType, reply.body, {
          ...buildResponseHeaders(call),
          ...reply.headers,
        });
      case "stream":
        for (const [name, value] of Object.entries(buildResponseHeaders(call))) {
          response.setHeader(name, value);
        }
        return reply.serve(response);
      case "proxy":
        return reply.serve(request, response);
      case "upgrade":
        throw apiError("BadRequest", "Upgrade request required");
      case "watch":
        return this.watch(
          response,
          call,
          reply,
          negotiate(request.headers.accept, { protobuf: hasProtobuf(reply) }),
        );
      default: {
        const format = negotiate(request.headers.accept, { protobuf: hasProtobuf(reply) });
        const options = {
          format,
          includeObject: call.query.get("includeObject"),
          nowMs: call.nowMs,
        };

        if (reply.type === "list" && isStreamed(reply, format) && !isIndented(request)) {
          return sendChunks(request, response, listChunks(reply), buildResponseHeaders(call));
        }

        const { contentType, body } = render(reply, options);
        return send(
          request,
          response,
          reply.type === "object" ? reply.code : 200,
          contentType,
          body,
          buildResponseHeaders(call),
        );
      }
    }
  }

  private watch(
    response: StreamResponse,
    call: Call,
    reply: Extract<Reply, { type: "watch" }>,
    format: Format,
  ): Promise<void> {
    const { clock } = this.deps;
    const options = {
      format,
      includeObject: call.query.get("includeObject"),
      now: () => clock.now(),
      headers: buildResponseHeaders(call),
      onInitialized: () => call.delivery?.finish(),
    };
    return writeWatch(response, reply.definition, reply.source, options);
  }

  async upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    const disconnection = new Disconnection();
    socket.on("close", () => disconnection.signalDisconnect());
    socket.on("error", () => disconnection.signalDisconnect());

    try {
      const call = createHttpCall(request, disconnection, this.deps);
      if (!call) throw apiError("BadRequest", "malformed request target");
      const reply = await this.handler(call);
      if (reply.type === "upgrade") {
        await reply.handle(request, socket, head);
      } else if (reply.type === "proxy") {
        await reply.upgrade(request, socket, head);
      } else if (!isWebSocketUpgrade(request)) {
        throw apiError("BadRequest", "this path does not take an upgrade");
      } else if (reply.type === "stream") {
        await reply.serve(await acceptWebSocket(request, socket, head, "bytes"));
      } else if (reply.type === "watch") {
        const format = negotiate(request.headers.accept, { protobuf: false });
        await this.watch(
          await acceptWebSocket(request, socket, head, "lines"),
          call,
          reply,
          format,
        );
      } else {
        throw apiError("BadRequest", "this path does not take an upgrade");
      }
    } catch (error) {
      disconnection.delivery.finish();
      const status = toStatus(error, this.deps.log);
      const body = jsonText(status);
      socket.end(
        `HTTP/1.1 ${status.code} ${status.reason ?? "Error"}\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
      );
    }
  }

  private timeOut(
    request: IncomingMessage,
    response: ServerResponse,
    call: Call,
    disconnection: Disconnection,
  ): void {
    if (response.headersSent) {
      // Over HTTP/2, a reset without an error would wait for the unsent data.
      response.destroy(new Error("the response wasn't sent within the timeout"));
      disconnection.signalDisconnect();
      return;
    }
    const { status } = apiError(
      "Timeout",
      "Timeout: request did not complete within the allotted timeout",
      {},
    );
    this.deps.metrics.terminated(call.info, status.code);
    this.discardBody(request, response);
    void send(request, response, status.code, "application/json", JSON.stringify(status)).finally(
      () => disconnection.signalDisconnect(),
    );
  }

  /**
   * Prepares the connection for a response that is sent before the request body was read. The rest
   * of a short body is drained, so that the connection can be reused.
   */
  private discardBody(request: IncomingMessage, response: ServerResponse): void {
    if (request.complete) return;
    const isShort = Number(request.headers["content-length"]) <= MAX_DISCARD_BYTES;
    if (request.httpVersionMajor === 1 && !isShort) response.setHeader("Connection", "close");
    // Closing at once would reset the connection before the client has read the response.
    response.once("finish", () =>
      this.deps.clock.setTimeout(() => request.complete || request.destroy(), LINGER_MS),
    );
  }

  /**
   * Makes the client reconnect (GOAWAY or Connection: close) if this server is stopping. Otherwise
   * sends GOAWAY with probability `goawayChance`, to balance HTTP/2 clients across servers.
   */
  private maybeGoAway(request: IncomingMessage, response: ServerResponse): void {
    // Over HTTP/2 the request is an Http2ServerRequest, which has a stream.
    const { session } = (request as unknown as Http2ServerRequest).stream ?? {};
    if (session) {
      if (
        this.stopping ||
        (this.config.goawayChance > 0 && this.deps.random.next() < this.config.goawayChance)
      ) {
        session.close();
      }
    } else if (this.stopping) {
      response.setHeader("Connection", "close");
    }
  }
}

/**
 * Closes a pipelined response of HTTP/1.1 if its connection ends while it waits for its turn. Node.js
 * doesn't, so it would keep its seats forever.
 */
function closeWithConnection({ socket }: IncomingMessage, response: ServerResponse): void {
  const close = () => response.emit("close");
  socket.setMaxListeners(0).once("close", close);
  response.once("socket", () => socket.off("close", close));
}

/** Maximum number of body bytes drained after an early response, as in Go's HTTP server. */
const MAX_DISCARD_BYTES = 256 * 1024;
/**
 * How long a connection stays open after an early response while the body is still arriving, as in
 * Go's HTTP server.
 */
const LINGER_MS = 500;

/**
 * Handles a missing timeout, and one that isn't a duration such as "34s".
 * @throws ApiError BadRequest if there is one
 */
function rejectInvalidTimeout({ query }: Call): void {
  const text = query.get("timeout") ?? "";
  const why = /^[-+]?[\d.]+$/.test(text) ? "missing unit in duration" : "invalid duration";
  if (text !== "") {
    throw apiError(
      "BadRequest",
      `invalid timeout specified in the request URL - time: ${why} ${JSON.stringify(text)}`,
    );
  }
}

const shuttingDown = () =>
  apiError("ServiceUnavailable", "apiserver is shutting down", { retryAfterSeconds: 1 });

const buildResponseHeaders = (call: Call): Record<string, string | string[]> => {
  const headers: Record<string, string | string[]> = call.responseHeaders;
  headers["Audit-Id"] = call.auditId;
  return call.warnings.length === 0 ? headers : { ...headers, ...warningHeaders(call.warnings) };
};

function badRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { status } = apiError("BadRequest", "malformed request target");
  return send(request, response, status.code, "application/json", JSON.stringify(status));
}
