import type { Socket } from "node:net";
import { ConnectionError, ERROR, encodeFrame, FLAG, FRAME, numberFrame } from "../http2/frames.ts";
import type { Headers } from "../http2/hpack-decoder.ts";
import { Incoming } from "../http2/incoming.ts";
import { MAX_STREAMS, MAX_UNSENT_BYTES, RECEIVE_WINDOW_BYTES } from "../http2/limits.ts";
import { creditDue, type Receiver } from "../http2/payloads.ts";
import {
  DEFAULT_MAX_FRAME_BYTES,
  DEFAULT_MAX_TABLE_BYTES,
  DEFAULT_WINDOW_BYTES,
  MAX_WINDOW_BYTES,
  SETTING,
  settingsFrame,
} from "../http2/settings.ts";
import { writeChunks } from "../http2/write-chunks.ts";
import { Preface } from "./preface.ts";
import { UNAUTHENTICATED_WINDOW_BYTES } from "./request-reader.ts";
import { ResponseHeaders } from "./response-headers.ts";
import { Stream } from "./stream.ts";

/**
 * The protocol's default limits for frames and the client's header table, and our own limits for
 * header blocks.
 */
const INCOMING_LIMITS = {
  maxFrameBytes: DEFAULT_MAX_FRAME_BYTES,
  maxTableBytes: DEFAULT_MAX_TABLE_BYTES,
  maxBlockBytes: 64 << 10,
  maxHeadersBytes: 64 << 10,
  maxHeaders: 128,
};
/** High-water mark of unsent bytes, above which streams get backpressure. */
const UNSENT_BYTES_HIGH = 64 << 10;
/** After this many frames, a connection yields to the others. */
const FRAMES_PER_TURN = 1024;

export interface ConnectionOptions {
  /** Whether a stream's receive window stays small until `openWindow` is called for it. */
  readonly smallWindows?: boolean;
  readonly onAuthenticated?: () => void;
}

/**
 * The server's side of an HTTP/2 connection (RFC 9113), as gRPC uses it: without push and
 * priorities. A small call costs half of what it costs with Node's own implementation, because it
 * needs only one read, one object and one write.
 *
 * The connection owns the socket, the flow-control windows and the streams, and each stream owns
 * its response. All data of one turn of the event loop is sent in one write. Invariants:
 * 1. The ids of new streams always increase. Frames for streams that have ended are ignored
 *    (§5.1.1).
 * 2. After the connection is closed, nothing more is read or written.
 * 3. A frame costs constant time, however many streams there are. Work for all streams is done at
 *    most once per read.
 * 4. A client that floods the connection gets a limited share of each turn of the event loop, and
 *    none while it leaves responses unread.
 */
export class Connection {
  readonly socket: Socket;
  readonly responses = new ResponseHeaders();
  readonly awaitingDrain = new Set<Stream>();
  windowBytes = DEFAULT_WINDOW_BYTES;
  maxFrameBytes = DEFAULT_MAX_FRAME_BYTES;
  /** The client's initial window for each stream. */
  streamWindowBytes = DEFAULT_WINDOW_BYTES;
  private readonly smallWindows: boolean;
  private onAuthenticated: (() => void) | undefined;
  /** The number of received frames at which reading pauses next. */
  private pauseAt = FRAMES_PER_TURN;
  private waitsForDrain = false;
  /** True if the current read has enlarged a window that all streams share. */
  private windowGrown = false;
  private readonly onStream: (stream: Stream) => void;
  private readonly preface = new Preface();
  private readonly incoming = new Incoming(INCOMING_LIMITS, {
    data: (id, flags, body, size) => this.data(id, flags, body, size),
    headers: (id, flags, headers) => this.headers(id, flags, headers),
    reset: (id) => this.streams.get(id)?.close(),
    settings: (settings) => {
      for (const [setting, value] of settings) this.setting(setting, value);
    },
    windowUpdate: (id, more) => this.windowUpdate(id, more),
    goaway: () => {}, // in-flight calls still complete
    pong: () => {},
    sendAck: (ack) => this.sendAck(ack),
  });
  private readonly received: Receiver = { uncreditedBytes: 0 };
  private readonly streams = new Map<number, Stream>();
  private readonly waiting = new Set<Stream>();
  private lastStream = 0;
  private out: Buffer[] = [];
  private outBytes = 0;
  /** Callbacks for when the current contents of `out` have been written to the kernel. */
  private written: (() => void)[] | undefined;
  private scheduled = false;
  private draining = false;
  /** Number of consecutive `checkKeepalive` calls without any received data. */
  private idleChecks = 0;
  private socketFull = false;
  private closed = false;

  constructor(socket: Socket, onStream: (stream: Stream) => void, options: ConnectionOptions = {}) {
    this.socket = socket;
    this.smallWindows = options.smallWindows ?? false;
    this.onAuthenticated = options.onAuthenticated;
    this.onStream = onStream;
    socket.on("data", (bytes: Buffer) => this.receive(bytes));
    socket.on("drain", () => this.drained());
    socket.on("end", () => this.finish());
    socket.on("close", () => this.finish());
    this.push(
      settingsFrame([
        [
          SETTING.initialWindowSize,
          this.smallWindows ? UNAUTHENTICATED_WINDOW_BYTES : RECEIVE_WINDOW_BYTES,
        ],
        [SETTING.maxConcurrentStreams, MAX_STREAMS],
      ]),
    );
    this.push(numberFrame(FRAME.windowUpdate, 0, RECEIVE_WINDOW_BYTES - DEFAULT_WINDOW_BYTES));
  }

  get destroyed(): boolean {
    return this.closed;
  }

  /** True if so much is unsent that nothing more should be added. */
  get full(): boolean {
    return this.socketFull || this.outBytes > UNSENT_BYTES_HIGH;
  }

  markAuthenticated(): void {
    this.onAuthenticated?.();
    this.onAuthenticated = undefined;
  }

  /** Enlarges a stream's small receive window to the usual size. */
  openWindow(stream: Stream): void {
    if (this.smallWindows) {
      this.push(
        numberFrame(
          FRAME.windowUpdate,
          stream.id,
          RECEIVE_WINDOW_BYTES - UNAUTHENTICATED_WINDOW_BYTES,
        ),
      );
    }
  }

  /** Sends GOAWAY and closes the connection, aborting in-flight calls. */
  close(code: number = ERROR.none): void {
    if (this.closed) return;
    this.push(numberFrame(FRAME.goaway, 0, this.lastStream, code));
    this.flush();
    this.finish();
  }

  /** Stops accepting calls, and closes the connection once in-flight calls have finished. */
  drain(): void {
    if (this.closed || this.draining) return;
    this.draining = true;
    this.push(numberFrame(FRAME.goaway, 0, this.lastStream, ERROR.none));
    if (this.streams.size === 0) this.close();
  }

  /**
   * Pings an idle client, and closes the connection if it hasn't responded by the next call. It
   * must be called periodically.
   */
  checkKeepalive(): void {
    if (this.closed) return;
    this.idleChecks++;
    if (this.idleChecks === 2) this.push(encodeFrame(FRAME.ping, 0, 0, Buffer.alloc(8)));
    if (this.idleChecks > 2) this.socket.destroy();
  }

  receive(chunk: Buffer): void {
    if (this.closed) return;
    this.idleChecks = 0;
    try {
      this.incoming.read(this.preface.complete ? chunk : this.preface.strip(chunk));
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error;
      this.close(error.code);
    }
    if (this.windowGrown) this.resumeWaiting();
    if (this.incoming.frames >= this.pauseAt) this.pauseReading();
  }

  /** Queues bytes. All bytes of one turn are written together. */
  push(bytes: Buffer): void {
    if (this.closed) return;
    this.out.push(bytes);
    this.outBytes += bytes.length;
    if (this.scheduled) return;
    this.scheduled = true;
    process.nextTick(flush, this);
  }

  /**
   * Calls `fn` once the bytes pushed so far have been written. If the connection fails, it may
   * never be called.
   */
  whenWritten(fn: () => void): void {
    this.written ??= [];
    this.written.push(fn);
  }

  flush(): void {
    this.scheduled = false;
    const { out, outBytes, written } = this;
    if (out.length === 0 || this.closed) return;
    this.out = [];
    this.outBytes = 0;
    this.written = undefined;
    const belowHighWaterMark = writeChunks(
      this.socket,
      out,
      outBytes,
      written && (() => written.forEach((fn) => void fn())),
    );
    this.socketFull = !belowHighWaterMark;
    if (belowHighWaterMark) this.notifyDrain();
  }

  /** Called when a stream is blocked by flow control. */
  blocked(stream: Stream): void {
    this.waiting.add(stream);
  }

  reset(id: number, code: number): void {
    this.push(numberFrame(FRAME.reset, id, code));
  }

  removeStream(stream: Stream): void {
    this.streams.delete(stream.id);
    this.waiting.delete(stream);
    this.awaitingDrain.delete(stream);
    if (this.draining && this.streams.size === 0) this.close();
  }

  /** Pauses reading until the next event loop turn, or until the client has drained the socket. */
  private pauseReading(): void {
    this.pauseAt = this.incoming.frames + FRAMES_PER_TURN;
    this.socket.pause();
    setImmediate(() => {
      this.waitsForDrain = this.socket.writableNeedDrain;
      if (!this.waitsForDrain) this.socket.resume();
    });
  }

  private drained(): void {
    this.socketFull = false;
    if (this.waitsForDrain) this.socket.resume();
    this.waitsForDrain = false;
    this.notifyDrain();
  }

  /** Calls `onDrain` on the streams that can write again. */
  private notifyDrain(): void {
    if (this.awaitingDrain.size === 0) return;
    for (const stream of [...this.awaitingDrain]) {
      if (this.full) return;
      if (stream.waiting) continue;
      this.awaitingDrain.delete(stream);
      stream.onDrain();
    }
  }

  private finish(): void {
    if (this.closed) return;
    this.closed = true;
    this.incoming.stop();
    this.socket.destroySoon();
    for (const stream of [...this.streams.values()]) stream.close();
  }

  private data(id: number, flags: number, body: Buffer, size: number): void {
    if (id > this.lastStream && !this.draining) {
      throw new ConnectionError(ERROR.protocol, "DATA on no stream");
    }
    const stream = this.streams.get(id);
    this.credit(0, this.received, size);
    if (!stream || stream.remoteEnded) return;
    if (!(flags & FLAG.endStream)) this.credit(id, stream, size);
    // This is set before the data is handled, because the handler may respond at once, which ends
    // the stream.
    stream.remoteEnded = (flags & FLAG.endStream) !== 0;
    if (body.length > 0) stream.onData(body);
    if (stream.remoteEnded && !stream.closed) stream.onEnd();
  }

  private credit(id: number, receiver: Receiver, bytes: number): void {
    const due = creditDue(receiver, bytes, RECEIVE_WINDOW_BYTES);
    if (due > 0) this.push(numberFrame(FRAME.windowUpdate, id, due));
  }

  private headers(id: number, flags: number, headers: Headers): void {
    if (id <= this.lastStream) {
      // These are trailers of the request, which gRPC doesn't use. Only their END_STREAM flag
      // matters.
      const stream = this.streams.get(id);
      if (stream && flags & FLAG.endStream) this.remoteEnd(stream);
      return;
    }
    if (this.draining) return;
    this.lastStream = id;
    if (this.streams.size >= MAX_STREAMS) return this.reset(id, ERROR.refused);
    const stream = new Stream(id, headers, this);
    stream.remoteEnded = (flags & FLAG.endStream) !== 0;
    this.streams.set(id, stream);
    this.onStream(stream);
    if (stream.remoteEnded && !stream.closed) stream.onEnd();
  }

  private remoteEnd(stream: Stream): void {
    if (stream.remoteEnded || stream.closed) return;
    stream.remoteEnded = true;
    stream.onEnd();
  }

  private sendAck(ack: Buffer): void {
    if (this.socket.writableLength + this.outBytes > MAX_UNSENT_BYTES) {
      throw new ConnectionError(ERROR.enhanceYourCalm, "the peer is not reading");
    }
    this.push(ack);
  }

  private setting(id: number, value: number): void {
    if (id === SETTING.headerTableSize) {
      if (value < DEFAULT_MAX_TABLE_BYTES) this.responses.dropTable();
    } else if (id === SETTING.maxFrameSize) {
      this.maxFrameBytes = Math.min(value, 1 << 20);
    } else if (id === SETTING.initialWindowSize) {
      this.windowGrown ||= value > this.streamWindowBytes;
      this.streamWindowBytes = value;
    }
  }

  private windowUpdate(id: number, more: number): void {
    if (id !== 0) {
      const stream = this.streams.get(id);
      if (!stream) return;
      stream.creditBytes += more;
      if (more === 0 || stream.windowBytes > MAX_WINDOW_BYTES) {
        this.reset(id, more === 0 ? ERROR.protocol : ERROR.flowControl);
        return stream.close();
      }
      return this.resume(stream);
    }
    this.windowBytes += more;
    if (more === 0 || this.windowBytes > MAX_WINDOW_BYTES) {
      throw new ConnectionError(ERROR.flowControl, "WINDOW_UPDATE");
    }
    this.windowGrown = true;
  }

  private resumeWaiting(): void {
    this.windowGrown = false;
    for (const stream of [...this.waiting]) {
      if (this.windowBytes <= 0) return;
      this.resume(stream);
    }
  }

  private resume(stream: Stream): void {
    if (!this.waiting.delete(stream)) return;
    stream.pump();
    if (!stream.closed && !stream.full && this.awaitingDrain.delete(stream)) stream.onDrain();
  }
}

const flush = (connection: Connection) => connection.flush();
