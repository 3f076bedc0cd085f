import type { Headers } from "../http2/hpack-decoder.ts";
import { encodeHeaders } from "../http2/hpack-encoder.ts";
import { Deframer, frame } from "../message-frames.ts";
import { Code, decodeMessage, type Metadata, RpcError } from "../rpc-error.ts";
import { type Connection, type OpenStream, type StreamHandler, Unsent } from "./stream.ts";

export const RESPONSE_BYTES_MAX = 1 << 30;

/** What a call sends before its messages. */
export interface CallHead {
  /** Such as "/etcdserverpb.KV/Range". */
  readonly path: string;
  readonly metadata: Metadata;
  /** The encoded headers, which the first call fills in. A head may only be reused for the same server. */
  block?: Buffer;
}

/** A connection that carries HTTP/2 requests, on which `callOverHttp2` builds gRPC. */
export interface Http2Requests {
  readonly scheme: "http" | "https";
  readonly authority: string;
  /** @param headers the block that `encodeHeaders` returns */
  request(headers: Buffer, handler: StreamHandler): OpenStream;
}

export interface CallEvents {
  message(message: Buffer): void;
  /** Called once at the end. Without an error, the server has reported success. */
  ended(error: RpcError | undefined): void;
}

/** Implements `Connection.call` (gRPC over HTTP/2, grpc/doc/PROTOCOL-HTTP2.md). */
export function callOverHttp2(connection: Http2Requests, head: CallHead, events: CallEvents): OpenStream {
  head.block ??= encodeHeaders({
    ":method": "POST",
    ":scheme": connection.scheme,
    ":path": head.path,
    ":authority": connection.authority,
    "content-type": "application/grpc",
    te: "trailers",
    ...head.metadata,
  });
  const answers = new Answers(events);
  const stream = connection.request(head.block, answers);
  answers.cancel = () => stream.cancel();
  return stream;
}

/**
 * Sends one request and returns the one response, both as bytes.
 * @throws RpcError
 */
export function callOnce(connection: Connection, path: string, request: Uint8Array, metadata: Metadata = {}): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let answer: Buffer | undefined;
    const events: CallEvents = {
      message: (message) => {
        answer = message;
      },
      ended: (error) => (answer && !error ? resolve(answer) : reject(error ?? noAnswer())),
    };
    connection.call({ path, metadata }, events).write(frame(request), true);
  });
}

export const malformedResponse = (cause: unknown): RpcError =>
  cause instanceof RpcError ? cause : new RpcError(Code.INTERNAL, `malformed response: ${(cause as Error).message}`, {}, { cause });

export const noAnswer = () => new RpcError(Code.INTERNAL, "the call ended without an answer");

/**
 * Tells whether the request never left this machine, or the server has refused to process it. The call may then be made
 * elsewhere.
 */
export const isUnsent = (error: unknown): boolean => error instanceof RpcError && error.cause instanceof Unsent;

/** Returns the headers that the server has added, without those of HTTP/2 and gRPC. */
const metadataOf = (headers: Headers): Metadata =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !/^(:|grpc-|content-type$)/.test(name)));

/** Assembles the server's messages from its DATA frames. The outcome of the call is in the trailers. */
class Answers implements StreamHandler {
  private readonly events: CallEvents;
  private readonly deframer = new Deframer(RESPONSE_BYTES_MAX);
  private trailers: Headers | undefined;
  private httpStatus = "200";
  private broken: RpcError | undefined;
  cancel = () => {};

  constructor(events: CallEvents) {
    this.events = events;
  }

  headers(headers: Headers): void {
    this.httpStatus = headers[":status"] ?? this.httpStatus;
    // A response without any message has the outcome in its first headers.
    if (headers["grpc-status"] !== undefined) this.trailers = headers;
  }

  data(chunk: Buffer): void {
    if (this.broken) return;
    try {
      this.deframer.push(chunk, this.events.message);
    } catch (error) {
      this.broken = malformedResponse(error);
      this.cancel();
    }
  }

  closed(error?: Error): void {
    this.events.ended(this.broken ?? this.outcome(error));
  }

  private outcome(error: Error | undefined): RpcError | undefined {
    const { trailers } = this;
    if (trailers) {
      const code = Number(trailers["grpc-status"]) as Code;
      if (code !== Code.OK) return new RpcError(code, decodeMessage(trailers["grpc-message"] ?? ""), metadataOf(trailers));
      return this.deframer.empty ? undefined : new RpcError(Code.INTERNAL, "the last message was cut short");
    }
    if (error) return new RpcError(Code.UNAVAILABLE, error.message, {}, { cause: error });
    if (this.httpStatus !== "200") return new RpcError(Code.UNAVAILABLE, `unexpected HTTP status code ${this.httpStatus}`);
    return new RpcError(Code.CANCELLED, "the call was cancelled");
  }
}
