/** Smaller buffers are cheap to allocate, and larger ones are rare. */
const POOLED_BYTES = { min: 128 << 10, max: 4 << 20 };
const MAX_POOL_SIZE = 8;

/**
 * Pools the buffers of large responses. A new buffer costs a page fault per 4 KB, which was a third
 * of the time of a large etcd Range. The pool holds weak references, so an idle server retains
 * nothing.
 */
export class ResponseBufferPool {
  private readonly free: WeakRef<Buffer>[] = [];

  /**
   * Returns an uninitialized buffer of at least this size, or undefined if this size isn't pooled.
   */
  acquire(sizeBytes: number): Buffer | undefined {
    if (sizeBytes < POOLED_BYTES.min || sizeBytes > POOLED_BYTES.max) return undefined;
    const buffer = this.free.pop()?.deref();
    // A power of two also fits subsequent responses, which often have nearly the same size.
    return buffer && buffer.length >= sizeBytes
      ? buffer
      : Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(sizeBytes)));
  }

  /** Returns a buffer to the pool. It must not be read afterward. */
  release(buffer: Buffer): void {
    if (this.free.length < MAX_POOL_SIZE) this.free.push(new WeakRef(buffer));
  }
}
