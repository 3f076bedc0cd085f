import { Code, decodeMessage, encodeMessage, RpcError } from "@flotilla/rpc";
import type { CallStatus, CallStream, Headers, Session } from "@flotilla/rpc/transport";
import { Deframer, frame } from "@flotilla/rpc/transport";
import { httpStatusOf } from "./http-status.ts";
import { JsonTexts } from "./json-texts.ts";
import type { JsonMethod } from "./messages.ts";

/** The destination of a call's answers: an HTTP response or a WebSocket. */
export interface Outlet {
  /** True if the client reads too slowly, so that no more should be sent for now. */
  readonly full: boolean;
  /** @param httpCode the HTTP status. It has an effect only with the first text, because the status is sent before it */
  send(text: string, httpCode: number): void;
  end(): void;
}

const MESSAGE_BYTES_MAX = 1 << 30;
const ignore = () => {};

/**
 * A call with JSON messages, which the gRPC router handles like any other call. It turns the client's JSON into gRPC messages and
 * the answers back into JSON, in the format of the grpc-gateway that is built into etcd. A unary method answers with a single
 * text, and a stream with one line for each message.
 */
export class GatewayCall implements CallStream {
  readonly headers: Headers;
  readonly session: Session;
  /** Always zero, because the HTTP library buffers the data. */
  readonly waiting_bytes = 0;
  closed = false;
  opened = false;
  ended = false;
  onData: (chunk: Buffer) => void = ignore;
  onEnd: () => void = ignore;
  onClose: () => void = ignore;
  onDrain: () => void = ignore;
  private readonly method: JsonMethod;
  private readonly outlet: Outlet;
  private readonly texts: JsonTexts;
  private readonly answers = new Deframer(MESSAGE_BYTES_MAX);
  private asked = false;
  private answered = false;

  constructor(method: JsonMethod, headers: Headers, session: Session, outlet: Outlet, chars_max: number) {
    this.method = method;
    this.headers = { ...headers, ":path": method.path };
    this.session = session;
    this.outlet = outlet;
    this.texts = new JsonTexts(chars_max);
  }

  get full(): boolean {
    return this.outlet.full;
  }

  /** Takes bytes from the client. */
  receive(chunk: Uint8Array): void {
    this.guarded(() => this.texts.push(chunk, (text) => this.ask(text)));
  }

  /** Called when the client has sent everything. If it sent no request at all, the method gets an empty one. */
  receivedAll(): void {
    this.guarded(() => {
      this.texts.end();
      if (!this.asked) this.ask("{}");
      this.onEnd();
    });
  }

  open(): void {
    this.opened = true;
  }

  write(data: Buffer): void {
    if (this.closed || this.ended) return;
    this.opened = true;
    this.answers.push(data, (message) => {
      const answer = this.method.decode(message);
      this.outlet.send(this.method.streaming ? `${JSON.stringify({ result: answer })}\n` : JSON.stringify(answer), 200);
      this.answered = true;
    });
  }

  end(status?: CallStatus): void {
    if (this.closed || this.ended) return;
    this.ended = true;
    if (status) this.sendError(Number(status.code) as Code, decodeMessage(status.message));
    this.outlet.end();
    this.close();
  }

  answer(data: Buffer): void {
    this.write(data);
    this.end();
  }

  refuse(status: CallStatus): void {
    this.end(status);
  }

  /** Ends the call without sending anything more. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.onClose();
  }

  private ask(text: string): void {
    // Further requests to a unary method are ignored, as in etcd.
    if (this.asked && !this.method.streaming) return;
    this.asked = true;
    this.onData(frame(this.method.encode(text)));
  }

  private sendError(code: Code, message: string): void {
    const { code: http, text } = httpStatusOf(code);
    if (this.answered)
      this.outlet.send(`${JSON.stringify({ error: { grpc_code: code, http_code: http, message, http_status: text } })}\n`, http);
    else this.outlet.send(JSON.stringify({ error: message, message, code }), http);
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
