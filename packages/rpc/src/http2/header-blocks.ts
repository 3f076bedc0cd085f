import { ConnectionError, ERROR, FLAG, FRAME } from "./frames.ts";
import { headersPart } from "./payloads.ts";

/** Overhead charged per CONTINUATION frame, because even an empty one takes memory. */
const FRAME_OVERHEAD_BYTES = 64;

/**
 * Called with each complete header block, which is valid only during the call. `flags` come from
 * its HEADERS frame.
 */
export type OnBlock = (stream: number, flags: number, block: Buffer) => void;

/**
 * Assembles header blocks (RFC 9113, §4.3). A block is a HEADERS frame and all CONTINUATION frames
 * up to one with END_HEADERS.
 * 1. No other frame may come in between, on any stream (§6.10).
 * 2. The size of an incomplete block is limited. Empty frames count as well, so that their number
 *    is limited, too.
 */
export class HeaderBlocks {
  private readonly maxBlockBytes: number;
  private readonly onBlock: OnBlock;
  private open: { stream: number; flags: number; parts: Buffer[]; bytes: number } | undefined;

  constructor(maxBlockBytes: number, onBlock: OnBlock) {
    this.maxBlockBytes = maxBlockBytes;
    this.onBlock = onBlock;
  }

  /**
   * Checks that a frame is allowed at this point. Must be called for every frame before it is
   * processed.
   * @throws ConnectionError if the frame interrupts a header block
   */
  check(type: number, stream: number): void {
    if (this.open && (type !== FRAME.continuation || stream !== this.open.stream)) {
      throw new ConnectionError(ERROR.protocol, "a header block was interrupted");
    }
  }

  /**
   * Handles a HEADERS frame.
   * @throws ConnectionError
   */
  begin(flags: number, stream: number, payload: Buffer): void {
    const part = headersPart(flags, payload);
    this.checkSize(part.length);
    if (flags & FLAG.endHeaders) {
      this.onBlock(stream, flags, part);
    } else {
      this.open = { stream, flags, parts: [Buffer.from(part)], bytes: part.length };
    }
  }

  /**
   * Handles a CONTINUATION frame.
   * @throws ConnectionError
   */
  continue(flags: number, payload: Buffer): void {
    const { open } = this;
    if (!open) throw new ConnectionError(ERROR.protocol, "CONTINUATION without HEADERS");
    open.bytes += payload.length + FRAME_OVERHEAD_BYTES;
    this.checkSize(open.bytes);
    open.parts.push(Buffer.from(payload));
    if (!(flags & FLAG.endHeaders)) return;
    this.open = undefined;
    this.onBlock(open.stream, open.flags, Buffer.concat(open.parts));
  }

  private checkSize(bytes: number): void {
    if (bytes > this.maxBlockBytes) {
      throw new ConnectionError(ERROR.enhanceYourCalm, "header block too large");
    }
  }
}
