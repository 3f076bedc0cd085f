import type { Headers } from "../http2/hpack-decoder.ts";
import type { Receiver } from "../http2/payloads.ts";
import type { CallEvents, CallHead } from "./call.ts";
import type { Http2Connection } from "./connection.ts";
import type { TlsOptions } from "./socket.ts";

/** One connection to a gRPC server: on grpc-js, on our own HTTP/2 (`connection.ts`), or simulated. It never reconnects. */
export interface Connection {
  /** True if further requests can be made. */
  readonly usable: boolean;
  /** Grows whenever the server sends something. While it doesn't grow, `ping` can find out whether the server is still there. */
  readonly heard: number;
  /** True once the connection has been established. Before that, no request has left, so a call may safely be made elsewhere. */
  readonly established: boolean;
  /** Starts a call. Each write is one message with its frame header (`frame`), or is empty. */
  call(head: CallHead, events: CallEvents): OpenStream;
  ping(answered: () => void): void;
  close(cause?: Error): void;
}

export interface ConnectionEvents {
  /** Called when the connection is established. */
  up?(): void;
  /** Called once, when no further streams can be opened. Streams that are open may continue. */
  ended(error: Error): void;
}

/**
 * Opens a connection, and returns it before it is established.
 * @param target "https://host:port", "http://host:port" or "unix:///path"
 */
export type Dial = (target: string, tls: TlsOptions | undefined, events: ConnectionEvents) => Connection;

export interface StreamHandler {
  headers(headers: Headers): void;
  /** Called with received data. The bytes are valid only during the call. */
  data(chunk: Buffer): void;
  /** Called once at the end. There is no error if the peer has ended the stream normally or the caller has cancelled it. */
  closed(error?: Error): void;
}

/** One request and its response. */
export interface OpenStream {
  /** The number of written bytes that have not left this machine yet. */
  readonly waiting_bytes: number;
  /** Sends bytes. `taken` is called when their memory may be reused, because they have been sent or never will be. */
  write(bytes: Buffer, end: boolean, taken?: () => void): void;
  cancel(): void;
  /** Asks the peer to pause. It may still send what fits into its flow-control window, and then nothing more until `resume`. */
  pause(): void;
  resume(): void;
}

/** The peer has not processed the request, so it may safely be repeated elsewhere. */
export class Unsent extends Error {
  override name = "Unsent";

  constructor(cause: Error) {
    super(`No connection established: ${cause.message}`, { cause: cause instanceof Unsent ? cause.cause : cause });
  }
}

const NOBODY: StreamHandler = { headers() {}, data() {}, closed() {} };

/** One request of an Http2Connection. */
export class ClientStream implements OpenStream, Receiver {
  /** The stream's id, or 0 until the stream has been opened. */
  id = 0;
  readonly headers: Buffer;
  handler: StreamHandler;
  /** How many bytes the peer's flow-control window still allows. */
  window_bytes = 0;
  uncredited_bytes = 0;
  /** Data that waits for room in the flow-control windows. */
  readonly unsent: { bytes: Buffer; end: boolean; taken: (() => void) | undefined }[] = [];
  unsent_bytes = 0;
  private readonly connection: Http2Connection;
  private paused = false;
  private closed = false;

  constructor(connection: Http2Connection, headers: Buffer, handler: StreamHandler) {
    this.connection = connection;
    this.headers = headers;
    this.handler = handler;
  }

  get waiting_bytes(): number {
    return this.unsent_bytes + this.connection.unsent_bytes;
  }

  write(bytes: Buffer, end: boolean, taken?: () => void): void {
    if (this.closed) return taken?.();
    this.unsent.push({ bytes, end, taken });
    this.unsent_bytes += bytes.length;
    if (this.id !== 0) this.connection.pump(this);
  }

  cancel(): void {
    if (!this.closed) this.connection.cancel(this);
  }

  pause(): void {
    this.paused = true;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    if (!this.closed) this.connection.credit(this.id, this, 0);
  }

  /** Counts received bytes and allows the peer to send more, unless the stream is paused. */
  receive(bytes: number): void {
    if (this.paused) this.uncredited_bytes += bytes;
    else this.connection.credit(this.id, this, bytes);
  }

  close(error?: Error): void {
    if (this.closed) return;
    this.closed = true;
    for (const { taken } of this.unsent.splice(0)) taken?.();
    // V8 often keeps a closed stream until it collects the whole heap. The stream forgets its handler, so that the caller's request,
    // to which the handler refers, can be collected sooner.
    const { handler } = this;
    this.handler = NOBODY;
    handler.closed(error);
  }
}
