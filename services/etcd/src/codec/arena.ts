const CHUNK_BYTES = 256 << 10;
/** A larger piece of memory is allocated on its own, outside of the shared chunks. */
const MAX_SHARED_BYTES = CHUNK_BYTES >> 4;

/**
 * Allocates memory for log entries. They are freed in FIFO order, so all entries of a chunk are
 * freed at about the same time. In Node's shared buffer pool they would be interleaved with
 * short-lived buffers and retain them: about three extra bytes for each byte of an entry.
 */
export class Arena {
  private chunk = Buffer.allocUnsafeSlow(0);
  private used = 0;

  take(length: number): Buffer {
    if (length > MAX_SHARED_BYTES) return Buffer.allocUnsafeSlow(length);
    if (this.used + length > this.chunk.length) {
      this.chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
      this.used = 0;
    }
    const from = this.used;
    this.used += length;
    return this.chunk.subarray(from, this.used);
  }

  copy(bytes: Uint8Array): Buffer {
    const out = this.take(bytes.length);
    out.set(bytes);
    return out;
  }
}
