import type { Duplex } from "node:stream";
import { HeaderDecoder, HeaderEncoder } from "./headers.ts";
import { FIN, SpdyStream } from "./stream.ts";

/**
 * A SPDY/3.1 client and server, limited to what kubectl, API servers, kubelets and container
 * runtimes use: client-initiated streams, bidirectional data, and pings. They never send window
 * updates, so there is no per-stream flow control. Instead, backpressure from any receiver pauses
 * the whole connection.
 */
const TYPE = { synStream: 1, synReply: 2, rstStream: 3, settings: 4, ping: 6, goAway: 7 } as const;
const VERSION = 0x8003;
const HEADER_BYTES = 8;
/**
 * The maximum size of a control frame. Data frames are streamed as they arrive, so they may have
 * any length.
 */
const MAX_CONTROL_BYTES = 64 * 1024;
const MAX_STREAMS = 1_000;
/** The maximum number of frames queued while an earlier frame's headers are being decompressed. */
const MAX_QUEUED_FRAMES = 64;

/** A partially received data frame. */
interface OpenFrame {
  id: number;
  flags: number;
  leftBytes: number;
}

/**
 * Invariants:
 *  1. Frames are handled one after another in the order in which they arrived, although
 *     decompressing headers is asynchronous.
 *  2. Nothing is read from the socket while at least one holder holds the connection.
 *  3. The memory for received data is bounded, whatever a client sends or leaves unread.
 */
export class SpdyConnection {
  private readonly socket: Duplex;
  private readonly decoder = new HeaderDecoder();
  private readonly encoder = new HeaderEncoder();
  private readonly streams = new Map<number, SpdyStream>();
  private received: Buffer = Buffer.alloc(0);
  private openFrame: OpenFrame | undefined;
  private readonly queue: (() => void | Promise<void>)[] = [];
  private handling = false;
  private socketClosed = false;
  private readonly holders = new Set<unknown>();
  private readonly onStream: ((stream: SpdyStream) => void) | undefined;
  private readonly closeListeners: (() => void)[] = [];
  private readonly drainListeners: (() => void)[] = [];
  /** Callbacks of senders that wait until the connection can take more data. */
  private readonly waiting: (() => void)[] = [];
  private nextId = 1;

  /**
   * @param onStream called for each stream that the client opens. Without it this side is the
   *   client.
   */
  constructor(socket: Duplex, head: Buffer, onStream?: (stream: SpdyStream) => void) {
    this.socket = socket;
    this.onStream = onStream;
    socket.on("data", (chunk: Buffer) => this.chunk(chunk));
    socket.on("drain", () => this.drained());
    socket.on("error", () => socket.destroy());
    socket.on("end", () => this.enqueue(() => void socket.destroy()));
    // Handle the queued frames first, because the last ones carry the command's exit status.
    socket.on("close", () => {
      this.socketClosed = true;
      this.enqueue(() => this.closed());
    });
    if (head.length > 0) this.chunk(head);
  }

  /**
   * Opens a stream; for clients. All headers share one compression, so wait for this before opening
   * the next stream.
   */
  async open(headers: ReadonlyMap<string, string>): Promise<SpdyStream> {
    const stream = new SpdyStream(this, this.nextId, headers);
    this.nextId += 2;
    this.streams.set(stream.id, stream);
    const block = await this.encoder.encode(headers);
    this.control(TYPE.synStream, 0, Buffer.concat([uint32(stream.id, 0), Buffer.alloc(2), block]));
    return stream;
  }

  onClose(listener: () => void): void {
    this.closeListeners.push(listener);
  }

  private closed(): void {
    this.decoder.close();
    this.encoder.close();
    for (const listener of this.closeListeners.splice(0)) listener();
  }

  onDrain(listener: () => void): void {
    this.drainListeners.push(listener);
  }

  onDrainOnce(listener: () => void): void {
    this.waiting.push(listener);
  }

  private drained(): void {
    this.release(this.socket);
    for (const listener of [...this.drainListeners, ...this.waiting.splice(0)]) listener();
  }

  /**
   * Stops reading from the socket until this holder and all others have released the connection.
   */
  hold(holder: unknown): void {
    this.holders.add(holder);
    this.socket.pause();
  }

  release(holder: unknown): void {
    if (this.holders.delete(holder) && this.holders.size === 0) this.socket.resume();
  }

  /** Closes the connection once everything has been sent. */
  close(): void {
    this.control(TYPE.goAway, 0, uint32(0, 0));
    this.socket.end();
  }

  destroy(): void {
    this.socket.destroy();
  }

  data(id: number, data: Buffer, flags: number): boolean {
    if (this.socket.destroyed) return true;
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt32BE(id, 0);
    header.writeUInt32BE(((flags << 24) | data.length) >>> 0, 4);
    return this.socket.write(Buffer.concat([header, data]));
  }

  private control(type: number, flags: number, payload: Buffer): void {
    if (this.socket.destroyed) return;
    const header = Buffer.alloc(HEADER_BYTES);
    header.writeUInt16BE(VERSION, 0);
    header.writeUInt16BE(type, 2);
    header.writeUInt32BE(((flags << 24) | payload.length) >>> 0, 4);
    // Backpressure: stop reading requests from a client that doesn't read its responses.
    if (!this.socket.write(Buffer.concat([header, payload]))) this.hold(this.socket);
  }

  private chunk(chunk: Buffer): void {
    this.received = this.received.length === 0 ? chunk : Buffer.concat([this.received, chunk]);
    while (
      !this.socket.destroyed &&
      (this.openFrame ? this.parseData(this.openFrame) : this.parseFrame())
    ) {}
  }

  /** Handles the next frame if it has arrived completely. Returns false if more data is needed. */
  private parseFrame(): boolean {
    if (this.received.length < HEADER_BYTES) return false;
    const first = this.received.readUInt32BE(0);
    const second = this.received.readUInt32BE(4);
    const flags = second >>> 24;
    const length = second & 0xffffff;
    if (first >>> 31 === 0) {
      this.openFrame = { id: first, flags, leftBytes: length };
      this.received = this.received.subarray(HEADER_BYTES);
      return true;
    }
    if (length > MAX_CONTROL_BYTES) {
      this.socket.destroy();
      return false;
    }
    if (this.received.length < HEADER_BYTES + length) return false;
    const payload = this.received.subarray(HEADER_BYTES, HEADER_BYTES + length);
    this.received = this.received.subarray(HEADER_BYTES + length);
    this.enqueue(() => this.controlFrame(first & 0xffff, flags, payload));
    return true;
  }

  private parseData(frame: OpenFrame): boolean {
    if (this.received.length === 0 && frame.leftBytes > 0) return false;
    const piece = this.received.subarray(0, frame.leftBytes);
    this.received = this.received.subarray(piece.length);
    frame.leftBytes -= piece.length;
    const isLast = frame.leftBytes === 0;
    if (isLast) this.openFrame = undefined;
    this.enqueue(() => this.dataFrame(frame.id, isLast ? frame.flags : 0, piece));
    return true;
  }

  private enqueue(handle: () => void | Promise<void>): void {
    this.queue.push(handle);
    if (this.queue.length > MAX_QUEUED_FRAMES) this.hold(this.queue);
    if (this.handling) return;
    this.handleQueue().catch(() => {
      // Framing can't be recovered after a malformed frame, so the connection is closed.
      this.queue.length = 0;
      this.handling = false;
      this.socket.destroy();
      // The socket may have closed already, and then the queue held the only notification of that.
      if (this.socketClosed) this.closed();
    });
  }

  private async handleQueue(): Promise<void> {
    this.handling = true;
    for (let handle = this.queue.shift(); handle; handle = this.queue.shift()) {
      const work = handle();
      if (work) await work;
    }
    this.handling = false;
    this.release(this.queue);
  }

  private controlFrame(type: number, flags: number, payload: Buffer): void | Promise<void> {
    if (type === TYPE.synStream) return this.synStream(flags, payload);
    if (type === TYPE.synReply) return this.synReply(flags, payload);
    // Client pings have odd IDs, server pings even ones. Any others are replies to our own pings.
    if (type === TYPE.ping && payload.readUInt32BE(0) % 2 === (this.onStream ? 1 : 0)) {
      this.control(TYPE.ping, 0, payload);
    }
    if (type === TYPE.rstStream) this.reset(payload.readUInt32BE(0));
    if (type === TYPE.goAway) this.socket.end();
  }

  private reset(id: number): void {
    const stream = this.streams.get(id);
    if (!stream) return;
    stream.receiveEnd();
    this.forget(stream);
  }

  /**
   * Decompresses the headers of a SYN_REPLY. They are unused, but keep the shared zlib stream in
   * sync.
   */
  private async synReply(flags: number, payload: Buffer): Promise<void> {
    await this.decoder.decode(payload.subarray(4));
    if (flags & FIN) this.streams.get(payload.readUInt32BE(0))?.receiveEnd();
  }

  private async synStream(flags: number, payload: Buffer): Promise<void> {
    if (!this.onStream) throw new Error("a server opens no streams");
    const id = payload.readUInt32BE(0) & 0x7fffffff;
    const headers = await this.decoder.decode(payload.subarray(10));
    if (this.streams.size >= MAX_STREAMS || this.streams.has(id)) {
      throw new Error("too many streams");
    }
    const stream = new SpdyStream(this, id, headers);
    this.streams.set(id, stream);
    const block = await this.encoder.encode(new Map());
    this.control(TYPE.synReply, 0, Buffer.concat([uint32(id), block]));
    this.onStream(stream);
    if (flags & FIN) stream.receiveEnd();
  }

  private dataFrame(id: number, flags: number, payload: Buffer): void {
    const stream = this.streams.get(id);
    if (!stream) return;
    if (payload.length > 0) stream.receive(payload);
    if (flags & FIN) stream.receiveEnd();
  }

  /** Removes a stream that both sides have closed. */
  forget(stream: SpdyStream): void {
    this.streams.delete(stream.id);
    this.release(stream);
  }
}

function uint32(...values: number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUInt32BE(value, 4 * index);
  return bytes;
}
