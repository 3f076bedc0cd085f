/** Smaller buffers are cheap to allocate, and larger ones are rare. */
const POOLED_BYTES = { min: 128 << 10, max: 4 << 20 };
const POOL_SIZE_MAX = 8;

/**
 * Pools the buffers of large responses. A new buffer costs a page fault per 4 KB, which was a third of the time of a large etcd Range. The
 * pool holds weak references, so an idle server retains nothing.
 */
export class ResponseBufferPool {
  private readonly free: WeakRef<Buffer>[] = [];

  /** Returns an uninitialized buffer of at least this size, or undefined if this size isn't pooled. */
  acquire(size_bytes: number): Buffer | undefined {
    if (size_bytes < POOLED_BYTES.min || size_bytes > POOLED_BYTES.max) return undefined;
    const buffer = this.free.pop()?.deref();
    // A power of two also fits subsequent responses, which often have nearly the same size.
    return buffer && buffer.length >= size_bytes ? buffer : Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(size_bytes)));
  }

  /** Returns a buffer to the pool. It must not be read afterward. */
  release(buffer: Buffer): void {
    if (this.free.length < POOL_SIZE_MAX) this.free.push(new WeakRef(buffer));
  }
}
