/**
 * An unbounded async FIFO queue with a single consumer, which waits with `for await` or `next()`.
 */
export class Queue<T> implements AsyncIterableIterator<T> {
  private readonly waiting: T[] = [];
  private ended = false;
  private wake = () => {};

  push(item: T): void {
    if (this.ended) return;
    this.waiting.push(item);
    this.wake();
  }

  /** Closes the queue. Buffered items can still be read. */
  end(): void {
    this.ended = true;
    this.wake();
  }

  /** Removes and returns all buffered items. */
  rest(): T[] {
    return this.waiting.splice(0);
  }

  async next(): Promise<IteratorResult<T, undefined>> {
    while (this.waiting.length === 0) {
      if (this.ended) return { done: true, value: undefined };
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return { done: false, value: this.waiting.shift()! };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}
