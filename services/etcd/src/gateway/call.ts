import { Code, decodeMessage, encodeMessage, RpcError } from "@flotilla/rpc";
import type { CallStatus, CallStream, Headers, Session } from "@flotilla/rpc/transport";
import { Deframer, frame } from "@flotilla/rpc/transport";
import { toHttpStatus } from "./http-status.ts";
import { JsonSplitter } from "./json-splitter.ts";
import type { JsonMethod } from "./messages.ts";

/** The destination of a call's responses: an HTTP response or a WebSocket. */
export interface ResponseSink {
  /** Backpressure: true while the client reads too slowly. */
  readonly full: boolean;
  /**
   * Sends a part of the response.
   * @param httpCode the HTTP status. It only takes effect on the first call, which sends the
   *   headers
   */
  send(text: string, httpCode: number): void;
  end(): void;
}

const MAX_MESSAGE_BYTES = 1 << 30;
const ignore = () => {};

/**
 * A JSON call, which the gRPC router handles like any other. It transcodes JSON requests to gRPC
 * messages and the responses back, in the format of etcd's built-in grpc-gateway. A unary method
 * responds with one JSON object, and a stream with one line per message.
 */
export class GatewayCall implements CallStream {
  readonly headers: Headers;
  readonly session: Session;
  /** Always zero, because the HTTP library buffers the data. */
  readonly waitingBytes = 0;
  closed = false;
  opened = false;
  ended = false;
  onData: (chunk: Buffer) => void = ignore;
  onEnd: () => void = ignore;
  onClose: () => void = ignore;
  onDrain: () => void = ignore;
  private readonly method: JsonMethod;
  private readonly sink: ResponseSink;
  private readonly texts: JsonSplitter;
  private readonly responses = new Deframer(MAX_MESSAGE_BYTES);
  private hasRequest = false;
  private hasResponded = false;

  constructor(
    method: JsonMethod,
    headers: Headers,
    session: Session,
    sink: ResponseSink,
    maxChars: number,
  ) {
    this.method = method;
    this.headers = { ...headers, ":path": method.path };
    this.session = session;
    this.sink = sink;
    this.texts = new JsonSplitter(maxChars);
  }

  get full(): boolean {
    return this.sink.full;
  }

  /** Takes bytes from the client. */
  receive(chunk: Uint8Array): void {
    this.guarded(() => this.texts.push(chunk, (text) => this.forward(text)));
  }

  /**
   * Ends the request stream after the client has sent everything. If it sent no request at all, the
   * method gets an empty one.
   */
  receivedAll(): void {
    this.guarded(() => {
      this.texts.end();
      if (!this.hasRequest) this.forward("{}");
      this.onEnd();
    });
  }

  open(): void {
    this.opened = true;
  }

  write(data: Buffer): void {
    if (this.closed || this.ended) return;
    this.opened = true;
    this.responses.push(data, (message) => {
      const response = this.method.decode(message);
      this.sink.send(
        this.method.streaming
          ? `${JSON.stringify({ result: response })}\n`
          : JSON.stringify(response),
        200,
      );
      this.hasResponded = true;
    });
  }

  end(status?: CallStatus): void {
    if (this.closed || this.ended) return;
    this.ended = true;
    if (status) this.sendError(Number(status.code) as Code, decodeMessage(status.message));
    this.sink.end();
    this.close();
  }

  respond(data: Buffer): void {
    this.write(data);
    this.end();
  }

  reject(status: CallStatus): void {
    this.end(status);
  }

  /** Ends the call without sending anything more. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.onClose();
  }

  private forward(text: string): void {
    // Further requests to a unary method are ignored, as in etcd.
    if (this.hasRequest && !this.method.streaming) return;
    this.hasRequest = true;
    this.onData(frame(this.method.encode(text)));
  }

  private sendError(code: Code, message: string): void {
    const { code: http, text } = toHttpStatus(code);
    if (this.hasResponded) {
      this.sink.send(
        `${JSON.stringify({ error: { grpc_code: code, http_code: http, message, http_status: text } })}\n`,
        http,
      );
    } else {
      this.sink.send(JSON.stringify({ error: message, message, code }), http);
    }
  }

  private guarded(run: () => void): void {
    if (this.closed || this.ended) return;
    try {
      run();
    } catch (error) {
      const code = error instanceof RpcError ? error.code : Code.INTERNAL;
      this.end({ code: String(code), message: encodeMessage((error as Error).message) });
    }
  }
}
