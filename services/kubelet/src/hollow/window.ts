/**
 * Limits the requests that all nodes have in flight. If the API servers are the bottleneck, more of
 * them would only time out in their queues and be sent again, and the lease renewals would wait
 * behind them.
 */
export class RequestWindow {
  private free: number;
  private readonly waiting: (() => void)[] = [];

  constructor(size: number) {
    this.free = size;
  }

  /** Resolves when it is the caller's turn. It must call `leave` afterward. */
  async enter(): Promise<void> {
    if (this.free > 0) {
      this.free--;
    } else {
      await new Promise<void>((resolve) => this.waiting.push(resolve));
    }
  }

  leave(): void {
    const next = this.waiting.shift();
    if (next) {
      next();
    } else {
      this.free++;
    }
  }
}
