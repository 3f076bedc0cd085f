import { RECORD_HEADER_BYTES, sealRecord } from "./record.ts";

const FIRST_BYTES = 64 << 10;
/**
 * Maximum size of a buffer that is reused. A larger buffer is released after use, so that a few
 * large writes don't occupy memory forever.
 */
const MAX_KEPT_BYTES = 4 << 20;

/**
 * Collects records in one buffer, which is reused. All writes pass through it, so a new buffer each
 * time would be a lot of garbage.
 */
export class RecordBuffer {
  private memory = Buffer.allocUnsafeSlow(FIRST_BYTES);
  private used = 0;

  get length(): number {
    return this.used;
  }

  /** Returns all records since the last `clear`, as a view into the buffer. */
  get bytes(): Buffer {
    return this.memory.subarray(0, this.used);
  }

  /** Adds a record. `write` writes its payload into the buffer at the given offset. */
  add(type: number, length: number, write: (out: Buffer, at: number) => void): void {
    const at = this.used;
    this.reserve(RECORD_HEADER_BYTES + length);
    write(this.memory, at + RECORD_HEADER_BYTES);
    sealRecord(this.memory, at, type, length);
    this.used += RECORD_HEADER_BYTES + length;
  }

  addBytes(type: number, payload: Uint8Array): void {
    this.add(type, payload.length, (out, at) => out.set(payload, at));
  }

  clear(): void {
    this.used = 0;
    if (this.memory.length > MAX_KEPT_BYTES) this.memory = Buffer.allocUnsafeSlow(FIRST_BYTES);
  }

  private reserve(more: number): void {
    if (this.used + more <= this.memory.length) return;
    const bigger = Buffer.allocUnsafeSlow(Math.max(this.memory.length * 2, this.used + more));
    this.memory.copy(bigger, 0, 0, this.used);
    this.memory = bigger;
  }
}
