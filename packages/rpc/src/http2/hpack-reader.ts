import { ConnectionError, ERROR } from "./frames.ts";
import { decodeHuffman } from "./huffman.ts";

const MAX_INTEGER = 0xffffffff;
/**
 * Limits the bytes that follow the first one of an integer. Otherwise it could have any number of
 * leading zeros.
 */
const MAX_INTEGER_BYTES = 5;

/**
 * Fails the connection with a compression error for a malformed header block.
 * @throws ConnectionError always
 */
export function throwMalformed(what: string): never {
  throw new ConnectionError(ERROR.compression, `HPACK: ${what}`);
}

/** Reads the integers and strings of a header block (RFC 7541, §5). */
export class HpackReader {
  private block: Buffer = Buffer.alloc(0);
  private at = 0;

  begin(block: Buffer): void {
    this.block = block;
    this.at = 0;
  }

  get done(): boolean {
    return this.at >= this.block.length;
  }

  /** The next byte, or 0 at the end of the block. */
  get next(): number {
    return this.block[this.at] ?? 0;
  }

  /**
   * Reads an integer whose first part is in the last `prefixBits` bits of the next byte (§5.1).
   * @throws ConnectionError
   */
  integer(prefixBits: number): number {
    const mask = 2 ** prefixBits - 1;
    let value = this.byte() & mask;
    if (value < mask) return value;
    for (let i = 0, scale = 1; i < MAX_INTEGER_BYTES; i++, scale *= 128) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (value > MAX_INTEGER) break;
      if (byte < 128) return value;
    }
    return throwMalformed("an integer is too large");
  }

  /**
   * Reads a string with one character for each byte (§5.2).
   * @throws ConnectionError
   */
  string(): string {
    const huffman = (this.next & 0x80) !== 0;
    const length = this.integer(7);
    const from = this.at;
    const to = from + length;
    if (to > this.block.length) throwMalformed("truncated string");
    this.at = to;
    if (!huffman) return this.block.toString("latin1", from, to);
    return (
      decodeHuffman(this.block, from, to) ?? throwMalformed("a string is not valid Huffman code")
    );
  }

  private byte(): number {
    return this.block[this.at++] ?? throwMalformed("truncated header block");
  }
}
