import { Code, RpcError } from "./rpc-error.ts";

/**
 * The length of the header in front of each gRPC message: one byte with flags and four bytes with
 * the message's length.
 */
export const FRAME_HEADER_BYTES = 5;

/**
 * Initial buffer size for a message. It grows as data arrives, so a large length prefix alone costs
 * nothing.
 */
const INITIAL_BYTES = 64 << 10;
/**
 * A large factor, so that little is copied. The system provides the pages only when they are
 * written.
 */
const GROWTH = 16;

/**
 * Fills in the header in front of a message. The first `FRAME_HEADER_BYTES` bytes must have been
 * reserved for it.
 */
export function sealFrame(frame: Buffer): Buffer {
  frame[0] = 0;
  frame.writeUInt32BE(frame.length - FRAME_HEADER_BYTES, 1);
  return frame;
}

export function frame(message: Uint8Array): Buffer {
  const out = Buffer.allocUnsafe(FRAME_HEADER_BYTES + message.length);
  out.set(message, FRAME_HEADER_BYTES);
  return sealFrame(out);
}

/**
 * Returns a copy of the message if the chunk is exactly one message, which is the most frequent
 * case.
 */
function wholeMessage(chunk: Buffer): Buffer | undefined {
  if (chunk.length < FRAME_HEADER_BYTES || chunk[0] !== 0) return undefined;
  return chunk.readUInt32BE(1) === chunk.length - FRAME_HEADER_BYTES
    ? Buffer.from(chunk.subarray(FRAME_HEADER_BYTES))
    : undefined;
}

/**
 * Splits a stream of bytes into messages. Each message gets its own memory: chunks are overwritten
 * by the next read, while some messages, such as log entries, are kept for a long time.
 */
export class Deframer {
  private header: Buffer | undefined;
  private headerBytes = 0;
  /** The message that is being received. */
  private message: Buffer | undefined;
  private messageBytes = 0;
  private filled = 0;
  private readonly maxMessageBytes: number;

  constructor(maxMessageBytes: number) {
    this.maxMessageBytes = maxMessageBytes;
  }

  /** True if no message is incomplete. */
  get empty(): boolean {
    return this.headerBytes === 0 && !this.message;
  }

  /** The length of the incomplete message, or 0 if there is none or its header is incomplete. */
  get announcedBytes(): number {
    return this.message ? this.messageBytes : 0;
  }

  /** The memory that the incomplete message takes. */
  get heldBytes(): number {
    return this.message?.length ?? 0;
  }

  /** Frees the incomplete message. Nothing may be pushed afterwards. */
  discard(): void {
    this.message = undefined;
    this.headerBytes = 0;
  }

  /**
   * Reads a chunk and calls `onMessage` for each message that it completes.
   * @throws RpcError if a message is compressed or too large
   */
  push(chunk: Buffer, onMessage: (message: Buffer) => void): void {
    const complete =
      this.empty && chunk.length - FRAME_HEADER_BYTES <= this.maxMessageBytes
        ? wholeMessage(chunk)
        : undefined;
    if (complete) return onMessage(complete);

    this.header ??= Buffer.alloc(FRAME_HEADER_BYTES);
    for (let at = 0; at < chunk.length;) {
      if (!this.message) {
        const taken = chunk.copy(this.header, this.headerBytes, at);
        this.headerBytes += taken;
        at += taken;
        if (this.headerBytes < FRAME_HEADER_BYTES) return;
        this.message = this.begin(this.header);
      }

      const needed = Math.min(this.messageBytes, this.filled + chunk.length - at);
      if (needed > this.message.length) this.message = this.grow(this.message, needed);
      const taken = chunk.copy(this.message, this.filled, at);
      this.filled += taken;
      at += taken;
      if (this.filled < this.messageBytes) return;

      const { message } = this;
      this.message = undefined;
      onMessage(message);
    }
  }

  private grow(message: Buffer, needed: number): Buffer {
    const larger = Buffer.allocUnsafe(
      Math.min(this.messageBytes, Math.max(needed, message.length * GROWTH)),
    );
    message.copy(larger, 0, 0, this.filled);
    return larger;
  }

  /**
   * Allocates the first memory for the message that the header announces.
   * @throws RpcError if the message is compressed or too large
   */
  private begin(header: Buffer): Buffer {
    this.headerBytes = 0;
    this.filled = 0;
    if (header[0] !== 0) {
      throw new RpcError(
        Code.UNIMPLEMENTED,
        "grpc: Decompressor is not installed for grpc-encoding",
      );
    }
    const length = header.readUInt32BE(1);
    if (length > this.maxMessageBytes) {
      throw new RpcError(
        Code.RESOURCE_EXHAUSTED,
        `grpc: received message larger than max (${length} vs. ${this.maxMessageBytes})`,
      );
    }
    this.messageBytes = length;
    return Buffer.allocUnsafe(Math.min(length, INITIAL_BYTES));
  }
}
