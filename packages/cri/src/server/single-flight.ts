/**
 * Deduplicates in-flight calls, like Go's singleflight. The kubelet times out after two minutes and
 * retries, while the runtime on a busy node may still be working on the first call. Without this,
 * the pod would get two sandboxes or containers. Invariant: at most one call per key is in flight.
 */
export class SingleFlight {
  private readonly running = new Map<string, Promise<unknown>>();

  /**
   * Runs `begin`, unless a call with the same key is in progress. In that case it returns that
   * call's promise.
   * @param key identifies what the call creates. Calls with the same key must have the same result.
   */
  join<T>(key: readonly unknown[], begin: () => Promise<T>): Promise<T> {
    const text = JSON.stringify(key);
    const first = this.running.get(text) as Promise<T> | undefined;
    if (first) return first;
    const call = begin().finally(() => this.running.delete(text));
    this.running.set(text, call);
    return call;
  }
}
