import type { Socket } from "node:net";
import {
  ConnectionError,
  ERROR,
  encodeFrame,
  FLAG,
  FRAME,
  frameHeader,
  numberFrame,
} from "../http2/frames.ts";
import type { Headers } from "../http2/hpack-decoder.ts";
import { Incoming } from "../http2/incoming.ts";
import { MAX_UNSENT_BYTES, RECEIVE_WINDOW_BYTES } from "../http2/limits.ts";
import { creditDue, type Receiver } from "../http2/payloads.ts";
import {
  DEFAULT_MAX_FRAME_BYTES,
  DEFAULT_WINDOW_BYTES,
  MAX_WINDOW_BYTES,
  SETTING,
  type Setting,
} from "../http2/settings.ts";
import { writeChunks } from "../http2/write-chunks.ts";
import { type CallEvents, type CallHead, callOverHttp2 } from "./call.ts";
import { CLIENT_PREFACE, INCOMING_LIMITS } from "./preface.ts";
import { isSecure, parseTarget, type TlsOptions, watchSocket } from "./socket.ts";
import {
  ClientStream,
  type Connection,
  type ConnectionEvents,
  type Dial,
  type OpenStream,
  type StreamHandler,
  UnsentError,
} from "./stream.ts";

const MAX_STREAM_ID = 0x7fffffff;
/**
 * With at most this many open streams, data is flushed almost immediately, because there is little
 * to batch it with.
 */
const EAGER_FLUSH_STREAMS = 2;
/**
 * A batch of this many new calls is flushed early, so that the peer can process it while this
 * process prepares the next.
 */
const STREAMS_PER_WRITE = 16;

/**
 * The client's side of an HTTP/2 connection (RFC 9113), as far as gRPC needs it: without push,
 * priorities and a dynamic header table. Node's own client would add five times the cost of the
 * call itself. Invariants:
 * 1. Frames of one stream are sent in order, and never exceed the peer's flow-control windows.
 * 2. `closed` is called exactly once on every stream's handler.
 * 3. After the connection is closed, nothing more is read or written.
 */
export class Http2Connection implements Connection {
  readonly scheme: "http" | "https";
  readonly authority: string;
  activityCount = 0;
  established = false;
  private readonly socket: Socket;
  private readonly incoming = new Incoming(INCOMING_LIMITS, {
    data: (id, flags, body, size) => this.data(id, flags, body, size),
    headers: (id, flags, headers) => this.headers(id, flags, headers),
    reset: (id, code) => this.reset(id, code),
    settings: (settings) => this.settings(settings),
    windowUpdate: (id, more) => this.windowUpdate(id, more),
    goaway: (last) => this.goaway(last),
    sendAck: (ack) => this.sendAck(ack),
    pong: () => this.pings.shift()?.(),
  });
  private readonly events: ConnectionEvents;
  private readonly received: Receiver = { uncreditedBytes: 0 };
  private readonly streams = new Map<number, ClientStream>();
  /** Streams queued because of the peer's SETTINGS_MAX_CONCURRENT_STREAMS. */
  private readonly waiting: ClientStream[] = [];
  private readonly pings: (() => void)[] = [];
  private nextId = 1;
  private windowBytes = DEFAULT_WINDOW_BYTES;
  private streamWindowBytes = DEFAULT_WINDOW_BYTES;
  private maxFrameBytes = DEFAULT_MAX_FRAME_BYTES;
  private streamsMax = Number.POSITIVE_INFINITY;
  private out: Buffer[] = [];
  private outBytes = 0;
  /** Callbacks for when the bytes in `out` have been sent. */
  private onFlushed: (() => void)[] = [];
  private flushing = false;
  /** Number of new streams in `out`. */
  private batchedStreams = 0;
  /** The reason why no further streams can be opened, or undefined if they can. */
  private shutdownReason: Error | undefined;
  private closed = false;

  constructor(target: string, tls: TlsOptions | undefined, events: ConnectionEvents) {
    const url = parseTarget(target);
    this.events = events;
    this.scheme = isSecure(url, tls) ? "https" : "http";
    this.authority = url.host || "localhost";
    this.socket = watchSocket(url, tls, (chunk) => this.receive(chunk));
    this.socket.setNoDelay(true);
    this.socket.once(this.scheme === "https" ? "secureConnect" : "connect", () => {
      this.established = true;
      if (!this.closed) this.events.onReady?.();
    });
    this.socket.on("error", (error) => this.close(error));
    this.socket.on("close", () => this.close(new Error("the connection was lost")));
    this.send(...CLIENT_PREFACE);
  }

  get usable(): boolean {
    return this.shutdownReason === undefined && this.nextId < MAX_STREAM_ID;
  }

  call(head: CallHead, events: CallEvents): OpenStream {
    return callOverHttp2(this, head, events);
  }

  request(headers: Buffer, handler: StreamHandler): OpenStream {
    const stream = new ClientStream(this, headers, handler);
    const { shutdownReason } = this;
    if (shutdownReason) {
      queueMicrotask(() => stream.close(new UnsentError(shutdownReason)));
    } else if (this.streams.size >= this.streamsMax) {
      this.waiting.push(stream);
    } else {
      this.openStream(stream);
    }
    return stream;
  }

  ping(onAck: () => void): void {
    this.pings.push(onAck);
    this.send(encodeFrame(FRAME.ping, 0, 0, Buffer.alloc(8)));
  }

  /** Closes the connection and fails all streams with `cause`. */
  close(cause = new Error("the connection was closed")): void {
    if (this.closed) return;
    this.closed = true;
    this.incoming.stop();
    this.socket.destroy();
    const error = this.established ? cause : new UnsentError(cause);
    this.shutDown(error);
    const streams = [...this.streams.values()];
    this.streams.clear();
    for (const stream of streams) stream.close(error);
    for (const onFlushed of this.onFlushed.splice(0)) onFlushed();
  }

  /** The number of bytes that have not been handed to the operating system yet. */
  get unsentBytes(): number {
    return this.socket.writableLength + this.outBytes;
  }

  cancel(stream: ClientStream): void {
    const index = this.waiting.indexOf(stream);
    if (index >= 0) {
      this.waiting.splice(index, 1);
    } else if (this.streams.get(stream.id) === stream) {
      this.send(numberFrame(FRAME.reset, stream.id, ERROR.cancel));
      return this.finish(stream);
    }
    stream.close();
  }

  /** Sends as much of the stream's data as the flow-control windows allow. */
  pump(stream: ClientStream): void {
    const { unsent } = stream;
    for (let next = unsent[0]; next; next = unsent[0]) {
      const allowed = Math.min(
        next.bytes.length,
        stream.windowBytes,
        this.windowBytes,
        this.maxFrameBytes,
      );
      if (allowed <= 0 && next.bytes.length > 0) return;
      const fits = allowed === next.bytes.length;
      this.send(
        frameHeader(FRAME.data, fits && next.end ? FLAG.endStream : 0, stream.id, allowed),
        next.bytes.subarray(0, allowed),
      );
      stream.windowBytes -= allowed;
      stream.unsentBytes -= allowed;
      this.windowBytes -= allowed;
      if (!fits) {
        next.bytes = next.bytes.subarray(allowed);
      } else {
        unsent.shift();
        if (next.onFlushed) this.onFlushed.push(next.onFlushed);
      }
    }
  }

  /**
   * Accounts for received bytes and sends a WINDOW_UPDATE when one is due. Stream 0 is the
   * connection.
   */
  credit(id: number, receiver: Receiver, bytes: number): void {
    const due = creditDue(receiver, bytes, RECEIVE_WINDOW_BYTES);
    if (due > 0) this.send(numberFrame(FRAME.windowUpdate, id, due));
  }

  private openStream(stream: ClientStream): void {
    stream.id = this.nextId;
    this.nextId += 2;
    stream.windowBytes = this.streamWindowBytes;
    this.streams.set(stream.id, stream);
    this.send(encodeFrame(FRAME.headers, FLAG.endHeaders, stream.id, stream.headers));
    this.pump(stream);
    if (++this.batchedStreams === STREAMS_PER_WRITE) queueMicrotask(() => this.flush());
  }

  /** Unrefs the socket while the connection is idle, so that the process can exit. */
  private updateRef(): void {
    if (this.streams.size > 0) {
      this.socket.ref();
    } else {
      this.socket.unref();
    }
  }

  /**
   * Buffers data, so that each event loop turn makes a single write. With few open streams it is
   * flushed earlier.
   */
  private send(...pieces: Buffer[]): void {
    if (this.closed) return;
    for (const piece of pieces) {
      this.out.push(piece);
      this.outBytes += piece.length;
    }
    if (this.flushing) return;
    this.flushing = true;
    if (this.streams.size <= EAGER_FLUSH_STREAMS) {
      queueMicrotask(() => this.flush());
    } else {
      setImmediate(() => this.flush());
    }
  }

  private flush(): void {
    this.flushing = false;
    this.batchedStreams = 0;
    const { out, outBytes, onFlushed } = this;
    if (this.closed || out.length === 0) return;
    this.out = [];
    this.outBytes = 0;
    this.updateRef();
    if (onFlushed.length === 0) return void writeChunks(this.socket, out, outBytes);
    this.onFlushed = [];
    writeChunks(this.socket, out, outBytes, () => {
      for (const each of onFlushed) each();
    });
  }

  private receive(chunk: Buffer): void {
    this.activityCount++;
    try {
      this.incoming.read(chunk);
    } catch (error) {
      this.close(error as Error);
    }
  }

  /**
   * Returns an open stream, or undefined if it has already ended.
   * @throws ConnectionError if this client has never opened such a stream
   */
  private opened(id: number): ClientStream | undefined {
    if (id >= this.nextId) throw new ConnectionError(ERROR.protocol, "frame on an idle stream");
    return this.streams.get(id);
  }

  private data(id: number, flags: number, body: Buffer, size: number): void {
    const stream = this.opened(id);
    this.credit(0, this.received, size);
    if (!stream) return;
    if (!(flags & FLAG.endStream)) stream.receive(size);
    stream.handler.data(body);
    if (flags & FLAG.endStream) this.finish(stream);
  }

  private headers(id: number, flags: number, headers: Headers): void {
    const stream = this.opened(id);
    if (!stream) return;
    stream.handler.headers(headers);
    if (flags & FLAG.endStream) this.finish(stream);
  }

  private reset(id: number, code: number): void {
    const stream = this.streams.get(id);
    if (!stream) return;
    const error = new Error(`the peer reset the stream with code ${code}`);
    this.finish(stream, code === ERROR.refused ? new UnsentError(error) : error);
  }

  private settings(settings: readonly Setting[]): void {
    for (const [setting, value] of settings) {
      if (setting === SETTING.maxConcurrentStreams) {
        this.streamsMax = Math.max(1, value);
      } else if (setting === SETTING.maxFrameSize) {
        this.maxFrameBytes = value;
      } else if (setting === SETTING.initialWindowSize) {
        // Open streams get the difference, which may make their window negative (§6.9.2).
        for (const stream of this.streams.values()) {
          stream.windowBytes += value - this.streamWindowBytes;
        }
        this.streamWindowBytes = value;
      }
    }
    for (const stream of this.streams.values()) this.pump(stream);
  }

  private sendAck(ack: Buffer): void {
    if (this.socket.writableLength > MAX_UNSENT_BYTES) {
      throw new ConnectionError(ERROR.enhanceYourCalm, "the peer is not reading");
    }
    this.send(ack);
  }

  private windowUpdate(id: number, more: number): void {
    const stream = this.streams.get(id);
    if (stream) {
      stream.windowBytes += more;
      if (more === 0 || stream.windowBytes > MAX_WINDOW_BYTES) {
        throw new ConnectionError(ERROR.flowControl, "WINDOW_UPDATE");
      }
      this.pump(stream);
    } else if (id === 0) {
      this.windowBytes += more;
      if (more === 0 || this.windowBytes > MAX_WINDOW_BYTES) {
        throw new ConnectionError(ERROR.flowControl, "WINDOW_UPDATE");
      }
      for (const each of this.streams.values()) if (each.unsent.length > 0) this.pump(each);
    }
  }

  /**
   * Handles GOAWAY. The server still completes streams up to `last`, and later ones are safe to
   * retry.
   */
  private goaway(last: number): void {
    const error = new Error("the peer sent GOAWAY");
    this.shutDown(error);
    for (const stream of [...this.streams.values()]) {
      if (stream.id > last) this.finish(stream, new UnsentError(error));
    }
    if (this.streams.size === 0) this.close(error);
  }

  private finish(stream: ClientStream, error?: Error): void {
    this.streams.delete(stream.id);
    if (this.streams.size === 0) this.updateRef();
    stream.close(error);
    if (this.shutdownReason) {
      return void (this.streams.size === 0 && this.close(this.shutdownReason));
    }
    const next = this.streams.size < this.streamsMax ? this.waiting.shift() : undefined;
    if (next) this.openStream(next);
  }

  /** Prevents further streams from being opened. */
  private shutDown(error: Error): void {
    if (this.shutdownReason) return;
    this.shutdownReason = error;
    this.events.onShutdown(error);
    for (const stream of this.waiting.splice(0)) stream.close(new UnsentError(error));
  }
}

/** Opens connections with this implementation. */
export const builtinDial: Dial = (target, tls, events) => new Http2Connection(target, tls, events);
