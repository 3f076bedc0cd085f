/** Memory for smaller answers is cheap, and larger ones are rare. */
const REUSED_BYTES = { min: 128 << 10, max: 4 << 20 };
const KEPT_MAX = 8;

/**
 * Reuses the memory of large answers. New memory costs a page fault for every 4 KB, which was a third of the time of a long range in the
 * store. The garbage collector may take unused memory back, so a server that is idle holds none.
 */
export class AnswerMemory {
  private readonly free: WeakRef<Buffer>[] = [];

  /** Returns memory of at least this size with old content, or undefined if memory of this size isn't reused. */
  take(size_bytes: number): Buffer | undefined {
    if (size_bytes < REUSED_BYTES.min || size_bytes > REUSED_BYTES.max) return undefined;
    const memory = this.free.pop()?.deref();
    // A power of two also fits the next answers, which often have nearly the same size.
    return memory && memory.length >= size_bytes ? memory : Buffer.allocUnsafeSlow(2 ** Math.ceil(Math.log2(size_bytes)));
  }

  /** Takes memory back. Nobody may read it any more. */
  giveBack(memory: Buffer): void {
    if (this.free.length < KEPT_MAX) this.free.push(new WeakRef(memory));
  }
}
