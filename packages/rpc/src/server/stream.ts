import {
  ERROR,
  encodeFrame,
  FLAG,
  FRAME,
  frameHeader,
  HEADER_BYTES,
  writeFrameHeader,
} from "../http2/frames.ts";
import type { Headers } from "../http2/hpack-decoder.ts";
import type { Receiver } from "../http2/payloads.ts";
import type { CallStatus, CallStream } from "./call-stream.ts";
import type { Connection } from "./connection.ts";
import { ResponseBufferPool } from "./response-buffer-pool.ts";

/** A response up to this size is copied into one buffer together with its headers and trailers. */
const MAX_SINGLE_BUFFER_BYTES = 4096;
/**
 * Larger payloads are sent without copying, because copying them behind the frame header costs more
 * than an extra chunk.
 */
const MAX_COPIED_BYTES = 4096;

const ignore = () => {};
const pool = new ResponseBufferPool();

/**
 * The server's side of one call's stream (RFC 9113, §5). It keeps written data that doesn't fit
 * into the flow-control windows yet. Invariants:
 * 1. It sends headers, then data, then trailers. Headers and trailers are sent at most once.
 * 2. DATA frames fit into both windows. Headers and trailers don't count against them (§5.2.1).
 * 3. `onClose` is called once, and no other callback after it.
 */
export class Stream implements CallStream, Receiver {
  readonly id: number;
  readonly headers: Headers;
  readonly connection: Connection;
  onData: (chunk: Buffer) => void = ignore;
  onEnd: () => void = ignore;
  onClose: () => void = ignore;
  onDrain: () => void = ignore;
  /** The client's window updates minus the data that was sent. */
  creditBytes = 0;
  uncreditedBytes = 0;
  /** True if the client has half-closed the stream. */
  remoteEnded = false;
  /** True if the response is complete, even if some of it is still buffered. */
  ended = false;
  closed = false;
  opened = false;
  waitingBytes = 0;
  private queue: Buffer[] = [];
  private status: CallStatus | undefined;
  private borrowed: Buffer | undefined;

  constructor(id: number, headers: Headers, connection: Connection) {
    this.id = id;
    this.headers = headers;
    this.connection = connection;
  }

  /**
   * How many more bytes the client accepts on this stream. It is negative if the client has lowered
   * its initial window (§6.9.2).
   */
  get windowBytes(): number {
    return this.connection.streamWindowBytes + this.creditBytes;
  }

  get session(): Connection {
    return this.connection;
  }

  get full(): boolean {
    return this.queue.length > 0 || this.connection.full;
  }

  get waiting(): boolean {
    return this.queue.length > 0;
  }

  openWindow(): void {
    if (!this.closed) this.connection.openWindow(this);
  }

  open(): void {
    if (this.closed || this.opened) return;
    this.opened = true;
    const { connection, id } = this;
    connection.push(
      encodeFrame(FRAME.headers, FLAG.endHeaders, id, connection.responses.opening()),
    );
  }

  write(data: Buffer): void {
    if (this.closed || this.ended) return;
    this.open();
    this.queue.push(data);
    this.waitingBytes += data.length;
    this.pump();
    if (this.full) this.connection.awaitingDrain.add(this);
  }

  end(status?: CallStatus): void {
    if (this.closed || this.ended) return;
    this.open();
    this.ended = true;
    this.status = status;
    this.pump();
  }

  borrow(sizeBytes: number): Buffer | undefined {
    this.borrowed = pool.acquire(sizeBytes);
    return this.borrowed;
  }

  /** Sends a complete response. Most responses are small and are sent as a single buffer. */
  respond(data: Buffer): void {
    const { connection, id } = this;
    const { length } = data;
    if (
      this.opened ||
      length > MAX_SINGLE_BUFFER_BYTES ||
      length > Math.min(this.windowBytes, connection.windowBytes)
    ) {
      this.write(data);
      return this.end();
    }
    if (this.closed || this.ended) return;

    this.opened = true;
    this.ended = true;

    const head = connection.responses.opening();
    const tail = connection.responses.ok();
    const out = Buffer.allocUnsafe(3 * HEADER_BYTES + head.length + length + tail.length);
    let at = writeFrameHeader(out, 0, head.length, FRAME.headers, FLAG.endHeaders, id);
    out.set(head, at);
    at = writeFrameHeader(out, at + head.length, length, FRAME.data, 0, id);
    out.set(data, at);
    at = writeFrameHeader(
      out,
      at + length,
      tail.length,
      FRAME.headers,
      FLAG.endHeaders | FLAG.endStream,
      id,
    );
    out.set(tail, at);

    this.creditBytes -= length;
    connection.windowBytes -= length;
    connection.push(out);
    this.finish();
  }

  reject(status: CallStatus): void {
    if (this.closed || this.opened) return;
    this.opened = true;
    this.ended = true;
    const { connection, id } = this;
    connection.push(
      encodeFrame(
        FRAME.headers,
        FLAG.endHeaders | FLAG.endStream,
        id,
        connection.responses.trailersOnly(status),
      ),
    );
    this.finish();
  }

  /** Sends as much as the flow-control windows allow. */
  pump(): void {
    const { connection, queue } = this;
    for (let first = queue[0]; first; first = queue[0]) {
      const allowed = Math.min(this.windowBytes, connection.windowBytes, connection.maxFrameBytes);
      if (first.length > 0 && allowed <= 0) return connection.blocked(this);
      const length = Math.min(first.length, allowed);
      const chunk = length === first.length ? first : first.subarray(0, length);

      if (length <= MAX_COPIED_BYTES) {
        connection.push(encodeFrame(FRAME.data, 0, this.id, chunk));
      } else {
        connection.push(frameHeader(FRAME.data, 0, this.id, length));
        connection.push(chunk);
      }

      this.creditBytes -= length;
      this.waitingBytes -= length;
      connection.windowBytes -= length;
      if (length === first.length) {
        queue.shift();
      } else {
        queue[0] = first.subarray(length);
      }
    }

    if (!this.ended) return;
    const { status } = this;
    const trailers = status ? connection.responses.failed(status) : connection.responses.ok();
    connection.push(
      encodeFrame(FRAME.headers, FLAG.endHeaders | FLAG.endStream, this.id, trailers),
    );
    this.finish();
  }

  /** Closes the stream when both sides have finished, or one has reset the stream. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.queue = [];
    this.connection.removeStream(this);
    this.onClose();
  }

  /**
   * Finishes the stream once the response has been sent. If the client is still sending, the stream
   * is reset (§8.1).
   */
  private finish(): void {
    const { borrowed } = this;
    if (borrowed) this.connection.whenWritten(() => pool.release(borrowed));
    if (!this.remoteEnded) this.connection.reset(this.id, ERROR.none);
    this.close();
  }
}
