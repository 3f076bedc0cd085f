import type { Headers } from "../http2/hpack-decoder.ts";
import type { Receiver } from "../http2/payloads.ts";
import type { CallEvents, CallHead } from "./call.ts";
import type { Http2Connection } from "./connection.ts";
import type { TlsOptions } from "./socket.ts";

/**
 * One connection to a gRPC server: on grpc-js, on our own HTTP/2 (`connection.ts`), or simulated.
 * It never reconnects.
 */
export interface Connection {
  /** True if further requests can be made. */
  readonly usable: boolean;
  /**
   * Incremented whenever the server sends something. If it stalls, `ping` can check whether the
   * server is alive.
   */
  readonly activityCount: number;
  /**
   * True once the connection is established. Until then no request has been sent, so calls are safe
   * to retry.
   */
  readonly established: boolean;
  /** Starts a call. Each write is one message with its frame header (`frame`), or is empty. */
  call(head: CallHead, events: CallEvents): OpenStream;
  ping(onAck: () => void): void;
  close(cause?: Error): void;
}

export interface ConnectionEvents {
  /** Called when the connection is established. */
  onReady?(): void;
  /** Called once, when no further streams can be opened. Streams that are open may continue. */
  onShutdown(error: Error): void;
}

/**
 * Opens a connection, and returns it before it is established.
 * @param target "https://host:port", "http://host:port" or "unix:///path"
 */
export type Dial = (
  target: string,
  tls: TlsOptions | undefined,
  events: ConnectionEvents,
) => Connection;

export interface StreamHandler {
  headers(headers: Headers): void;
  /** Called with received data. The bytes are valid only during the call. */
  data(chunk: Buffer): void;
  /**
   * Called once when the stream closes. There is no error if the peer ended it normally or the
   * caller canceled it.
   */
  closed(error?: Error): void;
}

/** One request and its response. */
export interface OpenStream {
  /** Number of written bytes that are still buffered in this process. */
  readonly waitingBytes: number;
  /**
   * Sends bytes, and half-closes the stream after them if `end` is true. `onFlushed` is called when
   * the buffer may be reused, because it has been sent or never will be.
   */
  write(bytes: Buffer, end: boolean, onFlushed?: () => void): void;
  cancel(): void;
  /**
   * Applies backpressure. The peer may still fill its flow-control window, and then blocks until
   * `resume`.
   */
  pause(): void;
  resume(): void;
}

/** Thrown when the peer has not processed a request, so it is safe to retry. */
export class UnsentError extends Error {
  override name = "UnsentError";

  constructor(cause: Error) {
    super(`No connection established: ${cause.message}`, {
      cause: cause instanceof UnsentError ? cause.cause : cause,
    });
  }
}

const NOOP_HANDLER: StreamHandler = { headers() {}, data() {}, closed() {} };

/** One request of an Http2Connection. */
export class ClientStream implements OpenStream, Receiver {
  /** The stream's id, or 0 until the stream has been opened. */
  id = 0;
  readonly headers: Buffer;
  handler: StreamHandler;
  /** How many bytes the peer's flow-control window still allows. */
  windowBytes = 0;
  uncreditedBytes = 0;
  /** Data blocked by flow control. */
  readonly unsent: { bytes: Buffer; end: boolean; onFlushed: (() => void) | undefined }[] = [];
  unsentBytes = 0;
  private readonly connection: Http2Connection;
  private paused = false;
  private closed = false;

  constructor(connection: Http2Connection, headers: Buffer, handler: StreamHandler) {
    this.connection = connection;
    this.headers = headers;
    this.handler = handler;
  }

  get waitingBytes(): number {
    return this.unsentBytes + this.connection.unsentBytes;
  }

  write(bytes: Buffer, end: boolean, onFlushed?: () => void): void {
    if (this.closed) return onFlushed?.();
    this.unsent.push({ bytes, end, onFlushed });
    this.unsentBytes += bytes.length;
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
    if (this.paused) {
      this.uncreditedBytes += bytes;
    } else {
      this.connection.credit(this.id, this, bytes);
    }
  }

  close(error?: Error): void {
    if (this.closed) return;
    this.closed = true;
    for (const { onFlushed } of this.unsent.splice(0)) onFlushed?.();
    // V8 often retains a closed stream until a major GC. Dropping the handler lets the caller's
    // request, which the handler references, be collected sooner.
    const { handler } = this;
    this.handler = NOOP_HANDLER;
    handler.closed(error);
  }
}
