const BUFFER_BYTES = 128 << 10;
const MAX_KEPT = 4;

/**
 * A buffer pool for outgoing batches. A leader sends each entry to every member, so allocating per
 * batch would be most of its garbage.
 */
export class BufferPool {
  private readonly free: Buffer[] = [];

  /** Returns a buffer of at least this size. */
  take(bytes: number): Buffer {
    if (bytes > BUFFER_BYTES) return Buffer.allocUnsafeSlow(bytes);
    return this.free.pop() ?? Buffer.allocUnsafeSlow(BUFFER_BYTES);
  }

  /** Returns a buffer to the pool. */
  release(memory: Buffer): void {
    if (memory.length === BUFFER_BYTES && this.free.length < MAX_KEPT) this.free.push(memory);
  }
}
