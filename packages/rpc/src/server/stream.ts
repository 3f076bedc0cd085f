import { ERROR, FLAG, FRAME, frameOf, HEAD_BYTES, headOf, writeHead } from "../http2/frames.ts";
import type { Headers } from "../http2/hpack-decoder.ts";
import type { Receiver } from "../http2/payloads.ts";
import { AnswerMemory } from "./answer-memory.ts";
import type { CallStatus, CallStream } from "./call-stream.ts";
import type { Connection } from "./connection.ts";

/** A response up to this size is copied into one buffer together with its headers and trailers. */
const WHOLE_BYTES_MAX = 4096;
/** The data of a longer frame is sent from where it is. Copying it behind the frame's head would cost more than a further piece. */
const COPIED_BYTES_MAX = 4096;

const ignore = () => {};
const memory = new AnswerMemory();

/**
 * The server's side of one call's stream (RFC 9113, §5). It keeps written data that doesn't fit into the flow-control windows
 * yet. Invariants:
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
  credit_bytes = 0;
  uncredited_bytes = 0;
  /** True if the client has sent everything. */
  remoteEnded = false;
  /** True if the response is complete, even if a part of it still has to be sent. */
  ended = false;
  closed = false;
  opened = false;
  waiting_bytes = 0;
  private queue: Buffer[] = [];
  private status: CallStatus | undefined;
  private borrowed: Buffer | undefined;

  constructor(id: number, headers: Headers, connection: Connection) {
    this.id = id;
    this.headers = headers;
    this.connection = connection;
  }

  /** How many more bytes the client accepts on this stream. It is negative if the client has lowered its initial window (§6.9.2). */
  get window_bytes(): number {
    return this.connection.streamWindow_bytes + this.credit_bytes;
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
    connection.push(frameOf(FRAME.headers, FLAG.endHeaders, id, connection.responses.opening()));
  }

  write(data: Buffer): void {
    if (this.closed || this.ended) return;
    this.open();
    this.queue.push(data);
    this.waiting_bytes += data.length;
    this.pump();
    if (this.full) this.connection.starved.add(this);
  }

  end(status?: CallStatus): void {
    if (this.closed || this.ended) return;
    this.open();
    this.ended = true;
    this.status = status;
    this.pump();
  }

  borrow(size_bytes: number): Buffer | undefined {
    this.borrowed = memory.take(size_bytes);
    return this.borrowed;
  }

  /** Sends a complete response. If it is small, as most responses are, it is sent in one piece. */
  answer(data: Buffer): void {
    const { connection, id } = this;
    const { length } = data;
    if (this.opened || length > WHOLE_BYTES_MAX || length > Math.min(this.window_bytes, connection.window_bytes)) {
      this.write(data);
      return this.end();
    }
    if (this.closed || this.ended) return;
    this.opened = true;
    this.ended = true;
    const head = connection.responses.opening();
    const tail = connection.responses.ok();
    const out = Buffer.allocUnsafe(3 * HEAD_BYTES + head.length + length + tail.length);
    let at = writeHead(out, 0, head.length, FRAME.headers, FLAG.endHeaders, id);
    out.set(head, at);
    at = writeHead(out, at + head.length, length, FRAME.data, 0, id);
    out.set(data, at);
    at = writeHead(out, at + length, tail.length, FRAME.headers, FLAG.endHeaders | FLAG.endStream, id);
    out.set(tail, at);
    this.credit_bytes -= length;
    connection.window_bytes -= length;
    connection.push(out);
    this.finish();
  }

  refuse(status: CallStatus): void {
    if (this.closed || this.opened) return;
    this.opened = true;
    this.ended = true;
    const { connection, id } = this;
    connection.push(frameOf(FRAME.headers, FLAG.endHeaders | FLAG.endStream, id, connection.responses.refusal(status)));
    this.finish();
  }

  /** Sends as much as the flow-control windows allow. */
  pump(): void {
    const { connection, queue } = this;
    while (queue.length > 0) {
      const first = queue[0]!;
      const room = Math.min(this.window_bytes, connection.window_bytes, connection.frame_bytes_max);
      if (first.length > 0 && room <= 0) return connection.blocked(this);
      const length = Math.min(first.length, room);
      const part = length === first.length ? first : first.subarray(0, length);
      if (length <= COPIED_BYTES_MAX) connection.push(frameOf(FRAME.data, 0, this.id, part));
      else {
        connection.push(headOf(FRAME.data, 0, this.id, length));
        connection.push(part);
      }
      this.credit_bytes -= length;
      this.waiting_bytes -= length;
      connection.window_bytes -= length;
      if (length === first.length) queue.shift();
      else queue[0] = first.subarray(length);
    }
    if (!this.ended) return;
    const { status } = this;
    const trailers = status ? connection.responses.failed(status) : connection.responses.ok();
    connection.push(frameOf(FRAME.headers, FLAG.endHeaders | FLAG.endStream, this.id, trailers));
    this.finish();
  }

  /** Called when both sides are done, or one of them has given up. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.queue = [];
    this.connection.forget(this);
    this.onClose();
  }

  /** Called when the response has been sent. If the client is still sending, it is asked to stop (§8.1). */
  private finish(): void {
    const { borrowed } = this;
    if (borrowed) this.connection.whenWritten(() => memory.giveBack(borrowed));
    if (!this.remoteEnded) this.connection.reset(this.id, ERROR.none);
    this.close();
  }
}
