import type { Headers } from "../http2/hpack-decoder.ts";
import { encodeHeaders } from "../http2/hpack-encoder.ts";
import { Deframer, frame } from "../message-frames.ts";
import { Code, decodeMessage, type Metadata, RpcError } from "../rpc-error.ts";
import { type Connection, type OpenStream, type StreamHandler, UnsentError } from "./stream.ts";

export const MAX_RESPONSE_BYTES = 1 << 30;

/** The request headers of a call. */
export interface CallHead {
  /** The path of the method, such as "/etcdserverpb.KV/Range". */
  readonly path: string;
  readonly metadata: Metadata;
  /**
   * The encoded headers, which the first call fills in. A head may only be reused for the same
   * server.
   */
  block?: Buffer;
}

/** A connection that carries HTTP/2 requests, on which `callOverHttp2` builds gRPC. */
export interface Http2Requests {
  readonly scheme: "http" | "https";
  readonly authority: string;
  /**
   * Opens a stream with these request headers.
   * @param headers the block that `encodeHeaders` returns
   */
  request(headers: Buffer, handler: StreamHandler): OpenStream;
}

export interface CallEvents {
  onMessage(message: Buffer): void;
  /** Called once when the call completes. No error means status OK. */
  onClose(error: RpcError | undefined): void;
}

/** Implements `Connection.call` (gRPC over HTTP/2, grpc/doc/PROTOCOL-HTTP2.md). */
export function callOverHttp2(
  connection: Http2Requests,
  head: CallHead,
  events: CallEvents,
): OpenStream {
  head.block ??= encodeHeaders({
    ":method": "POST",
    ":scheme": connection.scheme,
    ":path": head.path,
    ":authority": connection.authority,
    "content-type": "application/grpc",
    te: "trailers",
    ...head.metadata,
  });
  const reader = new ResponseReader(events);
  const stream = connection.request(head.block, reader);
  reader.cancel = () => stream.cancel();
  return stream;
}

/**
 * Sends one request and returns the one response, both as bytes.
 * @throws RpcError
 */
export function callOnce(
  connection: Connection,
  path: string,
  request: Uint8Array,
  metadata: Metadata = {},
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let response: Buffer | undefined;
    const events: CallEvents = {
      onMessage: (message) => {
        response = message;
      },
      onClose: (error) =>
        response && !error ? resolve(response) : reject(error ?? noResponseError()),
    };
    connection.call({ path, metadata }, events).write(frame(request), true);
  });
}

export const malformedResponse = (cause: unknown): RpcError =>
  cause instanceof RpcError
    ? cause
    : new RpcError(Code.INTERNAL, `malformed response: ${(cause as Error).message}`, {}, { cause });

export const noResponseError = () =>
  new RpcError(Code.INTERNAL, "the call ended without a response");

/**
 * Returns whether the request was never sent, or the server refused the stream unprocessed. Such a
 * call is safe to retry.
 */
export const isUnsent = (error: unknown): boolean =>
  error instanceof RpcError && error.cause instanceof UnsentError;

/** Returns the custom metadata, without the headers reserved by HTTP/2 and gRPC. */
const extractMetadata = (headers: Headers): Metadata =>
  Object.fromEntries(
    Object.entries(headers).filter(([name]) => !/^(:|grpc-|content-type$)/.test(name)),
  );

/** Assembles response messages from DATA frames, and reads the call's status from the trailers. */
class ResponseReader implements StreamHandler {
  private readonly events: CallEvents;
  private readonly deframer = new Deframer(MAX_RESPONSE_BYTES);
  private trailers: Headers | undefined;
  private httpStatus = "200";
  private broken: RpcError | undefined;
  cancel = () => {};

  constructor(events: CallEvents) {
    this.events = events;
  }

  headers(headers: Headers): void {
    this.httpStatus = headers[":status"] ?? this.httpStatus;
    // A Trailers-Only response has the status in its first header block.
    if (headers["grpc-status"] !== undefined) this.trailers = headers;
  }

  data(chunk: Buffer): void {
    if (this.broken) return;
    try {
      this.deframer.push(chunk, this.events.onMessage);
    } catch (error) {
      this.broken = malformedResponse(error);
      this.cancel();
    }
  }

  closed(error?: Error): void {
    this.events.onClose(this.broken ?? this.outcome(error));
  }

  private outcome(error: Error | undefined): RpcError | undefined {
    const { trailers } = this;
    if (trailers) {
      const code = Number(trailers["grpc-status"]) as Code;
      if (code !== Code.OK) {
        return new RpcError(
          code,
          decodeMessage(trailers["grpc-message"] ?? ""),
          extractMetadata(trailers),
        );
      }
      return this.deframer.empty
        ? undefined
        : new RpcError(Code.INTERNAL, "the last message was truncated");
    }
    if (error) return new RpcError(Code.UNAVAILABLE, error.message, {}, { cause: error });
    if (this.httpStatus !== "200") {
      return new RpcError(Code.UNAVAILABLE, `unexpected HTTP status code ${this.httpStatus}`);
    }
    return new RpcError(Code.CANCELLED, "the call was cancelled");
  }
}
