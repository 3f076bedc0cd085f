/**
 * Runs asynchronous functions one at a time, in the order of the calls. It is not reentrant: a
 * nested call that is awaited deadlocks.
 */
export class Mutex {
  private tail: Promise<void> = Promise.resolve();
  private count = 0;

  /** The number of functions that are running or waiting. */
  get pending(): number {
    return this.count;
  }

  /**
   * Calls `work` after all earlier functions have settled, and returns its result. An error only
   * affects its own caller.
   */
  runExclusive<T>(work: () => T | Promise<T>): Promise<T> {
    this.count++;
    const settled = this.tail.then(work);
    // The caller gets its own promise, so that an error which it ignores is still reported as an
    // unhandled rejection.
    const result = settled.then((value) => value);
    const release = () => {
      this.count--;
    };
    this.tail = settled.then(release, release);
    return result;
  }

  /** Resolves when all functions that have been submitted so far have settled. Never rejects. */
  drained(): Promise<void> {
    return this.tail;
  }
}

/** One Mutex per key, like k8s.io/utils/keymutex. A key only takes memory while it is in use. */
export class KeyedMutex<K = string> {
  private readonly mutexes = new Map<K, Mutex>();

  /** The number of keys that are in use. */
  get size(): number {
    return this.mutexes.size;
  }

  /** Works like Mutex.runExclusive. Functions with different keys run concurrently. */
  runExclusive<T>(key: K, work: () => T | Promise<T>): Promise<T> {
    const mutex = this.mutexes.get(key) ?? new Mutex();
    this.mutexes.set(key, mutex);
    const result = mutex.runExclusive(work);
    void mutex.drained().then(() => {
      if (mutex.pending === 0 && this.mutexes.get(key) === mutex) this.mutexes.delete(key);
    });
    return result;
  }

  /** Resolves when all functions that have been submitted so far have settled. Never rejects. */
  async drained(): Promise<void> {
    await Promise.all([...this.mutexes.values()].map((mutex) => mutex.drained()));
  }
}
