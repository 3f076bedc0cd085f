const ENCODER = new TextEncoder();
/** UTF-8 takes at most three bytes for each UTF-16 unit. */
const MAX_UNIT_BYTES = 3;
/** Strings up to this length are written faster without the encoder, if they are ASCII. */
const MAX_SHORT_UNITS = 64;
const MAX_VARINT_BYTES = 10;
const MAX_UINT31 = 0x7fffffff;

/** Returns how many bytes the length of a message takes. */
function lengthBytes(size: number): number {
  let count = 1;
  for (let rest = size; rest > 127; rest >>>= 7) count++;
  return count;
}

/**
 * Writes a protobuf message, including embedded messages, into a buffer that grows as needed.
 * Methods that take a tag (`number << 3 | wire type`) write a whole field, and leave it out if its
 * value is zero, as proto3 does. The other methods always write their value, and nothing else:
 * `writer.varint(0x0a).string("")`.
 */
export class Writer<B extends Uint8Array = Uint8Array> {
  private readonly allocate: (sizeBytes: number) => B;
  private buffer: B;
  private at: number;
  private readonly start: number;

  /**
   * @param reserveBytes how many bytes to leave free for the caller in front of the message
   * @param memory a buffer to write into. If it becomes too small, a new one is allocated
   */
  constructor(allocate: (sizeBytes: number) => B, sizeBytes = 256, reserveBytes = 0, memory?: B) {
    this.allocate = allocate;
    this.buffer = memory ?? allocate(Math.max(sizeBytes, reserveBytes + 32));
    this.at = reserveBytes;
    this.start = reserveBytes;
  }

  get length(): number {
    return this.at - this.start;
  }

  /**
   * Returns everything that was written, including the reserved bytes. The result is a view of the
   * writer's memory.
   */
  finish(): B {
    return this.buffer.subarray(0, this.at) as B;
  }

  int(tag: number, value: number): this {
    return value === 0 ? this : this.varint(tag).varint(value);
  }

  bool(tag: number, value: boolean): this {
    return value ? this.varint(tag).varint(1) : this;
  }

  /** Writes a signed or unsigned 64-bit integer that is given in decimal. */
  id(tag: number, value: string): this {
    return value === "0" || value === "" ? this : this.varint(tag).decimal(value);
  }

  bytes(tag: number, value: Uint8Array): this {
    return value.length === 0 ? this : this.varint(tag).sized(value);
  }

  text(tag: number, value: string): this {
    return value === "" ? this : this.varint(tag).string(value);
  }

  /** Writes a byte string that is given as text with one character for each byte. */
  latin1(tag: number, value: string): this {
    const { length } = value;
    if (length === 0) return this;
    this.varint(tag).varint(length).grow(length);
    for (let i = 0; i < length; i++) this.buffer[this.at + i] = value.charCodeAt(i);
    this.at += length;
    return this;
  }

  /**
   * Writes an embedded message, whose fields `body` writes. It is written even if it is empty.
   * @param expectedBytes about how long the message will be. A good guess for a long message saves
   *   moving its content
   */
  message(tag: number, body: () => void, expectedBytes = 0): this {
    const prefixBytes = lengthBytes(expectedBytes);
    const start = this.begin(tag, prefixBytes);
    body();
    return this.end(start, prefixBytes);
  }

  /**
   * Begins an embedded message. All further fields belong to it until `end` is called with the
   * returned offset.
   * @param prefixBytes how many bytes to reserve for the length prefix. `end` must get the same
   *   value
   */
  begin(tag: number, prefixBytes = 1): number {
    this.varint(tag).grow(prefixBytes);
    this.at += prefixBytes;
    return this.at;
  }

  end(start: number, prefixBytes = 1): this {
    const size = this.at - start;
    // If the length needs more or fewer bytes than were reserved, the content is moved.
    const more = lengthBytes(size) - prefixBytes;
    if (more !== 0) {
      if (more > 0) this.grow(more);
      this.buffer.copyWithin(start + more, start, this.at);
    }
    const end = this.at + more;
    this.at = start - prefixBytes;
    this.put(size);
    this.at = end;
    return this;
  }

  /** Writes an integer. Negative ones take ten bytes. */
  varint(value: number | bigint): this {
    this.grow(MAX_VARINT_BYTES);
    return value < 0 || typeof value === "bigint" ? this.big(BigInt(value)) : this.put(value);
  }

  /** Writes a 64-bit integer that is given in decimal. */
  decimal(value: string): this {
    return value.length < 16 && value[0] !== "-"
      ? this.varint(Number(value))
      : this.grow(MAX_VARINT_BYTES).big(BigInt(value));
  }

  double(value: number): this {
    this.grow(8);
    new DataView(this.buffer.buffer, this.buffer.byteOffset + this.at, 8).setFloat64(
      0,
      value,
      true,
    );
    this.at += 8;
    return this;
  }

  /** Writes a length-prefixed UTF-8 string. */
  string(value: string): this {
    this.grow(1);
    const start = ++this.at;
    const { length } = value;
    this.grow(length * MAX_UNIT_BYTES);
    if (length > MAX_SHORT_UNITS || !this.ascii(value)) {
      this.at = start + ENCODER.encodeInto(value, this.buffer.subarray(start)).written;
    }
    return this.end(start);
  }

  /** Writes length-prefixed bytes. */
  sized(value: Uint8Array): this {
    return this.varint(value.length).raw(value);
  }

  raw(bytes: Uint8Array): this {
    this.grow(bytes.length);
    this.buffer.set(bytes, this.at);
    this.at += bytes.length;
    return this;
  }

  /** Writes the text if it consists only of ASCII characters. Returns false if it doesn't. */
  private ascii(value: string): boolean {
    for (let i = 0; i < value.length; i++) {
      const unit = value.charCodeAt(i);
      if (unit > 127) return false;
      this.buffer[this.at++] = unit;
    }
    return true;
  }

  /** Writes a non-negative varint. The caller must have reserved the capacity. */
  private put(value: number): this {
    let rest = value;
    for (; rest > MAX_UINT31; rest = Math.floor(rest / 128)) {
      this.buffer[this.at++] = (rest % 128) | 128;
    }
    for (; rest > 127; rest >>>= 7) this.buffer[this.at++] = (rest & 127) | 128;
    this.buffer[this.at++] = rest;
    return this;
  }

  private big(value: bigint): this {
    let rest = BigInt.asUintN(64, value);
    for (; rest > 127n; rest >>= 7n) this.buffer[this.at++] = Number(rest & 127n) | 128;
    this.buffer[this.at++] = Number(rest);
    return this;
  }

  private grow(moreBytes: number): this {
    if (this.at + moreBytes <= this.buffer.length) return this;
    const bigger = this.allocate(Math.max(this.buffer.length * 2, this.at + moreBytes));
    bigger.set(this.buffer.subarray(0, this.at));
    this.buffer = bigger;
    return this;
  }
}
