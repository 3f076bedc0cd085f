import type { Headers } from "../http2/hpack-decoder.ts";
import { frame } from "../message-frames.ts";
import { Code, encodeMessage, RpcError } from "../rpc-error.ts";
import type { CallStatus, CallStream, Session } from "./call-stream.ts";
import { type Authenticate, RequestLimits, RequestReader } from "./request-reader.ts";
import { CallStats } from "./stats.ts";

export type { Session } from "./call-stream.ts";

/** The error for an unknown method repeats only this much of its path. */
const PATH_CHARS_SHOWN = 256;

class Call {
  /** The status with which the server has ended the call, if it has. */
  code: Code | undefined;
  protected readonly stream: CallStream;
  protected readonly stats: CallStats;
  private readonly stopTimer: (() => void) | undefined;

  constructor(stream: CallStream, stats: CallStats) {
    this.stream = stream;
    this.stats = stats;
    this.stopTimer = stats.startTimer?.();
  }

  /** Records the end of the call in its method's statistics. */
  recordEnd(code: Code): void {
    this.code = code;
    this.stats.finish(code);
    this.stopTimer?.();
  }

  get headers(): Headers {
    return this.stream.headers;
  }

  get session(): Session {
    return this.stream.session;
  }

  /** True if the client has canceled the call or disconnected. */
  get canceled(): boolean {
    return this.stream.closed;
  }
}

/** A call with one response. Only the first call of `reply` or `fail` has an effect. */
export class UnaryCall extends Call {
  /** Runs `fn` when the call completes or is canceled. */
  onClose(fn: () => void): void {
    const previousOnClose = this.stream.onClose;
    this.stream.onClose = () => {
      previousOnClose();
      fn();
    };
  }

  /**
   * Returns a pooled buffer for a large response, or undefined if allocating is just as fast. It
   * must not be used after the response is sent.
   */
  borrow(sizeBytes: number): Buffer | undefined {
    return this.stream.borrow?.(sizeBytes);
  }

  /**
   * Sends a response that is already framed, and completes the call with status OK.
   * @param framed the message together with its frame header (`sealFrame`)
   */
  replyFramed(framed: Buffer): void {
    if (!this.stream.ended) {
      this.stats.send(framed);
      this.recordEnd(Code.OK);
    }
    this.stream.respond(framed);
  }

  reply(message: Uint8Array): void {
    this.replyFramed(frame(message));
  }

  fail(error: unknown): void {
    if (this.stream.ended) return;
    this.recordEnd(toStatusCode(error));
    this.stream.reject(toCallStatus(error));
  }
}

/** A server-streaming or bidirectional call. */
export class StreamCall extends Call {
  /** Called for each message of the client. */
  onMessage: (message: Buffer) => void = () => {};
  /** Called when the client half-closes the stream. */
  onEnd: () => void = () => {};
  /** Called when either side has closed the call. */
  onClose: () => void = () => {};
  /** Called when `writable` is true again. */
  onDrain: () => void = () => {};

  get writable(): boolean {
    const { stream } = this;
    return !stream.closed && !stream.ended && !stream.full;
  }

  /** Number of message bytes buffered because the client reads slowly. */
  get waitingBytes(): number {
    return this.stream.waitingBytes;
  }

  /** Sends the response headers at once, before the first message. */
  open(): void {
    this.stream.open();
  }

  sendFramed(framed: Buffer): void {
    this.stats.send(framed);
    this.stream.write(framed);
  }

  send(message: Uint8Array): void {
    this.sendFramed(frame(message));
  }

  end(): void {
    if (!this.stream.ended) this.recordEnd(Code.OK);
    this.stream.end();
  }

  fail(error: unknown): void {
    const { stream } = this;
    if (!stream.ended) this.recordEnd(toStatusCode(error));
    if (stream.opened) {
      stream.end(toCallStatus(error));
    } else {
      stream.reject(toCallStatus(error));
    }
  }
}

export type UnaryHandler = (request: Buffer, call: UnaryCall) => void;
export type StreamCallHandler = (call: StreamCall) => void;

/** Finds the handler for each method's path. Several listeners may share a router. */
export class Router {
  private readonly unaries = new Map<string, { handler: UnaryHandler; stats: CallStats }>();
  private readonly streams = new Map<string, { handler: StreamCallHandler; stats: CallStats }>();
  /** Statistics of all calls, by path. */
  readonly stats = new Map<string, CallStats>();
  private readonly limits: RequestLimits;

  /**
   * @param authenticate called before a large message is received. Only for methods with a single
   *   request, not for client streams
   */
  constructor(maxMessageBytes: number, authenticate?: Authenticate) {
    this.limits = new RequestLimits(maxMessageBytes, authenticate);
  }

  get maxMessageBytes(): number {
    return this.limits.maxMessageBytes;
  }

  /**
   * Whether streams must begin with a small flow-control window, until their caller is
   * authenticated.
   */
  get authenticates(): boolean {
    return this.limits.authenticate !== undefined;
  }

  unary(path: string, handler: UnaryHandler): void {
    this.unaries.set(path, { handler, stats: this.count(path, "unary") });
  }

  streaming(
    path: string,
    handler: StreamCallHandler,
    type: "bidi_stream" | "server_stream" = "bidi_stream",
  ): void {
    this.streams.set(path, { handler, stats: this.count(path, type) });
  }

  private count(path: string, type: CallStats["type"]): CallStats {
    const stats = new CallStats(type);
    this.stats.set(path, stats);
    return stats;
  }

  handle(stream: CallStream): void {
    const path = stream.headers[":path"] ?? "";
    const unary = this.unaries.get(path);
    if (unary) return this.runUnary(unary.handler, unary.stats, stream);
    const streaming = this.streams.get(path);
    if (streaming) return this.runStream(streaming.handler, streaming.stats, stream);
    const [, service = "", method = ""] = path.slice(0, PATH_CHARS_SHOWN).split("/");
    new UnaryCall(stream, new CallStats("unary")).fail(
      new RpcError(Code.UNIMPLEMENTED, `unknown method ${method} for service ${service}`),
    );
  }

  private runUnary(handler: UnaryHandler, stats: CallStats, stream: CallStream): void {
    const call = new UnaryCall(stream, stats);
    stats.started++;
    const reader = new RequestReader(this.limits, stream, call, { single: true }, (message) => {
      stats.receive(message);
      handler(message, call);
    });
    stream.onData = (chunk) => reader.push(chunk);
    stream.onEnd = () => {
      if (reader.messages === 0) {
        call.fail(new RpcError(Code.INTERNAL, "the request ended before its message"));
      }
    };
    stream.onClose = () => reader.close();
  }

  private runStream(handler: StreamCallHandler, stats: CallStats, stream: CallStream): void {
    const call = new StreamCall(stream, stats);
    stats.started++;

    const guarded = (run: () => void) => {
      try {
        run();
      } catch (error) {
        call.fail(error);
      }
    };

    const reader = new RequestReader(
      this.limits,
      stream,
      call,
      { single: stats.type === "server_stream" },
      (message) => {
        stats.receive(message);
        call.onMessage(message);
      },
    );

    stream.onData = (chunk) => reader.push(chunk);
    stream.onEnd = () => guarded(() => call.onEnd());
    stream.onDrain = () => guarded(() => call.onDrain());
    stream.onClose = () => {
      reader.close();
      if (!stream.ended) call.recordEnd(Code.CANCELLED);
      call.onClose();
    };

    guarded(() => handler(call));
  }
}

function toStatusCode(error: unknown): Code {
  if (error instanceof RpcError) return error.code;
  return (error as Error)?.name === "WireError" ? Code.INVALID_ARGUMENT : Code.UNKNOWN;
}

function toCallStatus(error: unknown): CallStatus {
  const message = encodeMessage(error instanceof Error ? error.message : String(error));
  return {
    code: String(toStatusCode(error)),
    message,
    ...(error instanceof RpcError ? { metadata: error.metadata } : {}),
  };
}
