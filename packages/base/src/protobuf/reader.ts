import { normalizeInt64 } from "../json/int64.ts";

/** A malformed message. The error strings match Go's decoder. */
export class WireError extends Error {
  override name = "WireError";
}

/**
 * A byte array that may be a Buffer. Node's Buffer turns bytes into text faster than the standard
 * classes; other arrays don't have these methods.
 */
type Bytes = Uint8Array & {
  utf8Slice?(from: number, to: number): string;
  latin1Slice?(from: number, to: number): string;
};

const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
/** An integer takes at most ten bytes. A number can hold the value of up to seven bytes exactly. */
const MAX_VARINT_BYTES = 10;
const MAX_EXACT_BYTES = 7;

/**
 * Reads the fields of a protobuf message in order; every read is checked against the message's end.
 *
 *     for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
 *       if (tag === 0x0a) name = reader.text(); // field 1, wire type 2
 *       else reader.skip(tag);
 *     }
 */
export class Reader<B extends Uint8Array = Uint8Array> {
  private readonly buffer: B;
  private at: number;
  private readonly end: number;

  constructor(buffer: B, from = 0, to = buffer.length) {
    this.buffer = buffer;
    this.at = from;
    this.end = to;
  }

  get done(): boolean {
    return this.at >= this.end;
  }

  /**
   * Reads the next field's number and wire type as `number << 3 | type`. Returns 0 at the end of
   * the message.
   */
  tag(): number {
    if (this.at >= this.end) return 0;
    const tag = this.int();
    if (tag < 8) throw new WireError(`proto: illegal tag 0 (wire type ${tag & 7})`);
    return tag;
  }

  /** Reads a signed integer. Beyond 2^53 it returns the nearest number. */
  int(): number {
    let result = 0;
    let scale = 1;
    for (let i = 0; i < MAX_EXACT_BYTES; i++) {
      const byte = this.byte();
      result += (byte & 127) * scale;
      if (byte < 128) return result;
      scale *= 128;
    }
    this.at -= MAX_EXACT_BYTES;
    return Number(BigInt.asIntN(64, this.big()));
  }

  /** Reads a signed 64-bit integer exactly (see json/int64.ts). */
  long(): number | bigint {
    const from = this.at;
    const value = this.int();
    if (Number.isSafeInteger(value)) return value;
    this.at = from;
    return normalizeInt64(BigInt.asIntN(64, this.big()));
  }

  bool(): boolean {
    return this.int() !== 0;
  }

  /** Reads a signed 64-bit integer and returns it in decimal. */
  id(): string {
    const from = this.at;
    const value = this.int();
    if (Number.isSafeInteger(value)) return String(value);
    this.at = from;
    return String(BigInt.asIntN(64, this.big()));
  }

  /** Reads an unsigned 64-bit integer and returns it in decimal. */
  uid(): string {
    const from = this.at;
    const value = this.int();
    if (value >= 0 && Number.isSafeInteger(value)) return String(value);
    this.at = from;
    return String(BigInt.asUintN(64, this.big()));
  }

  double(): number {
    this.advance(8);
    return new DataView(this.buffer.buffer, this.buffer.byteOffset + this.at - 8, 8).getFloat64(
      0,
      true,
    );
  }

  /** Reads bytes. The result is a view into the message, not a copy. */
  bytes(): B {
    const from = this.block();
    return this.buffer.subarray(from, this.at) as B;
  }

  text(): string {
    const from = this.block();
    const buffer: Bytes = this.buffer;
    return buffer.utf8Slice
      ? buffer.utf8Slice(from, this.at)
      : DECODER.decode(buffer.subarray(from, this.at));
  }

  /** Reads a byte string as text with one character for each byte. */
  latin1(): string {
    const from = this.block();
    const buffer: Bytes = this.buffer;
    return buffer.latin1Slice
      ? buffer.latin1Slice(from, this.at)
      : String.fromCharCode(...buffer.subarray(from, this.at));
  }

  /** Returns a reader for an embedded message. */
  message(): Reader<B> {
    const from = this.block();
    return new Reader(this.buffer, from, this.at);
  }

  /** Skips the value of the field whose tag was just read. */
  skip(tag: number): void {
    switch (tag & 7) {
      case 0:
        for (let i = 0; i < MAX_VARINT_BYTES; i++) if (this.byte() < 128) return;
        throw new WireError("proto: integer overflow");
      case 1:
        return this.advance(8);
      case 2:
        this.block();
        return;
      case 5:
        return this.advance(4);
      default:
        throw new WireError(`proto: illegal wireType ${tag & 7}`);
    }
  }

  /** Skips a length-delimited field. Returns the offset of its content. */
  private block(): number {
    const length = this.int();
    this.advance(length);
    return this.at - length;
  }

  private advance(count: number): void {
    if (count < 0 || this.at + count > this.end) throw new WireError("unexpected EOF");
    this.at += count;
  }

  private byte(): number {
    const byte = this.at < this.end ? this.buffer[this.at++] : undefined;
    if (byte === undefined) throw new WireError("unexpected EOF");
    return byte;
  }

  /**
   * Collects the bits in three small numbers, since each operation with a bigint allocates memory.
   */
  private big(): bigint {
    const parts: [number, number, number] = [0, 0, 0];
    for (let i = 0; i < MAX_VARINT_BYTES; i++) {
      const byte = this.byte();
      parts[i >> 2]! |= (byte & 127) << (7 * (i & 3));
      if (byte < 128) {
        return BigInt(parts[0]) | (BigInt(parts[1]) << 28n) | (BigInt(parts[2]) << 56n);
      }
    }
    throw new WireError("proto: integer overflow");
  }
}
