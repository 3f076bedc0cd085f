/**
 * Makes reads from the cache linearizable: a read waits until the cache has everything that was
 * written before the read began. All reads that arrive while a request to etcd is running share the
 * next request. So there is only one request per round trip, however many reads there are (the idea
 * of Raft's ReadIndex):
 *
 *   requests to etcd        |── 1 ──|── 2 ──|
 *   reads                   a  b c d        (a waits for 1; b, c and d wait for 2)
 */
export class ReadIndex {
  private readonly sync: () => Promise<void>;
  private running: Promise<void> | undefined;
  private next: Promise<void> | undefined;

  /**
   * Creates a read index whose waiting reads share calls of `sync`.
   * @param sync reads etcd's revision and waits until the cache has reached it
   */
  constructor(sync: () => Promise<void>) {
    this.sync = sync;
  }

  /** Resolves when the cache is up to date. Rejects with the error of `sync`. */
  waitUntilFresh(): Promise<void> {
    if (!this.running) return this.begin();
    this.next ??= this.running.then(
      () => this.begin(),
      () => this.begin(),
    );
    return this.next;
  }

  private begin(): Promise<void> {
    this.next = undefined;
    const running = this.sync().finally(() => {
      if (this.running === running) this.running = undefined;
    });
    this.running = running;
    return running;
  }
}
