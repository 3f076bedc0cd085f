import { ConnectionError, ERROR, HEADER_BYTES } from "./frames.ts";

/** Called for each frame. The payload is valid only during the call. */
export type OnFrame = (type: number, flags: number, stream: number, payload: Buffer) => void;

/**
 * Splits received bytes into frames (RFC 9113, §4.1). A frame within one chunk is delivered as a
 * view of that chunk. A frame that spans chunks is assembled in its own buffer, copying each byte
 * only once.
 */
export class FrameReader {
  private readonly onFrame: OnFrame;
  private readonly maxPayloadBytes: number;
  /**
   * An incomplete frame. The buffer holds only the frame header at first, and the full frame once
   * its length is known.
   */
  private partial: Buffer | undefined;
  private filled = 0;

  constructor(maxPayloadBytes: number, onFrame: OnFrame) {
    this.maxPayloadBytes = maxPayloadBytes;
    this.onFrame = onFrame;
  }

  /**
   * Reads a chunk, whose memory may be reused afterwards.
   * @throws ConnectionError if a frame is too large, and everything that `onFrame` throws
   */
  read(chunk: Buffer): void {
    let at = this.partial ? this.fill(this.partial, chunk, 0) : 0;
    while (chunk.length - at >= HEADER_BYTES) {
      const end = at + this.size(chunk, at);
      if (end > chunk.length) break;
      this.deliver(chunk, at, end);
      at = end;
    }
    if (at < chunk.length) this.fill(Buffer.allocUnsafe(HEADER_BYTES), chunk, at);
  }

  /**
   * Adds bytes of the chunk to the incomplete frame. Returns the offset of the first byte after it.
   */
  private fill(partial: Buffer, chunk: Buffer, from: number): number {
    const at = from + chunk.copy(partial, this.filled, from);
    this.filled += at - from;
    this.partial = partial;
    if (this.filled < partial.length) return at;
    const size = this.size(partial, 0);
    if (size > partial.length) {
      const frame = Buffer.allocUnsafe(size);
      partial.copy(frame);
      return this.fill(frame, chunk, at);
    }
    this.partial = undefined;
    this.filled = 0;
    this.deliver(partial, 0, size);
    return at;
  }

  /**
   * Returns the length of the frame at offset `at`, including its header.
   * @throws ConnectionError if it is too large
   */
  private size(bytes: Buffer, at: number): number {
    const length = (bytes[at]! << 16) | (bytes[at + 1]! << 8) | bytes[at + 2]!;
    if (length > this.maxPayloadBytes) {
      throw new ConnectionError(ERROR.frameSize, `a frame of ${length} bytes`);
    }
    return HEADER_BYTES + length;
  }

  private deliver(bytes: Buffer, at: number, end: number): void {
    this.onFrame(
      bytes[at + 3]!,
      bytes[at + 4]!,
      bytes.readUInt32BE(at + 5) & 0x7fffffff,
      bytes.subarray(at + HEADER_BYTES, end),
    );
  }
}
