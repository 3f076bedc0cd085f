import type { Headers } from "../http2/hpack-decoder.ts";
import { encodeHeaders } from "../http2/hpack-encoder.ts";
import { Deframer, frame } from "../message-frames.ts";
import { Code, decodeMessage, type Metadata, RpcError } from "../rpc-error.ts";
import { type Connection, type OpenStream, type StreamHandler, Unsent } from "./stream.ts";

const MESSAGE_BYTES_MAX = 1 << 30;

export interface CallEvents {
  message(message: Buffer): void;
  /** Called once at the end. Without an error, the server has reported success. */
  ended(error: RpcError | undefined): void;
}

/** Returns the header block for a call of a method. `path` is such as "/etcdserverpb.KV/Range". */
export const callHeaders = ({ scheme, authority }: Pick<Connection, "scheme" | "authority">, path: string, metadata: Metadata): Buffer =>
  encodeHeaders({
    ":method": "POST",
    ":scheme": scheme,
    ":path": path,
    ":authority": authority,
    "content-type": "application/grpc",
    te: "trailers",
    ...metadata,
  });

/** Starts a call. The caller writes each message together with its frame header (`frame`). */
export function startCall(connection: Connection, headers: Buffer, events: CallEvents, message_bytes_max = MESSAGE_BYTES_MAX): OpenStream {
  const answers = new Answers(events, message_bytes_max);
  const stream = connection.request(headers, answers);
  answers.cancel = () => stream.cancel();
  return stream;
}

/**
 * Sends one request and returns the one response, both as bytes.
 * @param response_bytes_max should be small if the server is not trusted
 * @throws RpcError
 */
export function callOnce(
  connection: Connection,
  path: string,
  request: Uint8Array,
  metadata: Metadata = {},
  response_bytes_max = MESSAGE_BYTES_MAX,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    let answer: Buffer | undefined;
    const events: CallEvents = {
      message: (message) => {
        answer = message;
      },
      ended: (error) => (answer && !error ? resolve(answer) : reject(error ?? noAnswer())),
    };
    startCall(connection, callHeaders(connection, path, metadata), events, response_bytes_max).write(frame(request), true);
  });
}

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
  private readonly deframer: Deframer;
  private trailers: Headers | undefined;
  private httpStatus = "200";
  private broken: RpcError | undefined;
  cancel = () => {};

  constructor(events: CallEvents, message_bytes_max: number) {
    this.deframer = new Deframer(message_bytes_max);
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
      this.broken = error instanceof RpcError ? error : new RpcError(Code.INTERNAL, `malformed answer: ${(error as Error).message}`);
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
