interface Pull<T> {
  result: Promise<T>;
  /** The number of pods that wait for the pull. */
  waiting: number;
  abort: AbortController;
}

/**
 * Lets pods that need the same image share one pull. The pull is canceled when the last of these
 * pods doesn't need it anymore.
 */
export class SharedPulls<T> {
  private readonly running = new Map<string, Pull<T>>();

  /**
   * Waits for the pull with this key, and starts it if there is none. Rejects as soon as the pod's
   * signal aborts.
   * @param start gets the signal that cancels the pull
   */
  async join(
    key: string,
    pod: AbortSignal,
    start: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    pod.throwIfAborted();
    const pull = this.running.get(key) ?? this.begin(key, start);
    pull.waiting++;
    const { promise: left, reject } = Promise.withResolvers<never>();
    const leave = () => {
      reject(pod.reason);
      if (--pull.waiting > 0) return;
      this.forget(key, pull); // a pod that comes later needs a new pull
      pull.abort.abort();
    };
    pod.addEventListener("abort", leave, { once: true });
    return Promise.race([left, pull.result]).finally(() => pod.removeEventListener("abort", leave));
  }

  private begin(key: string, start: (signal: AbortSignal) => Promise<T>): Pull<T> {
    const abort = new AbortController();
    const pull: Pull<T> = {
      result: start(abort.signal).finally(() => this.forget(key, pull)),
      waiting: 0,
      abort,
    };
    this.running.set(key, pull);
    return pull;
  }

  private forget(key: string, pull: Pull<T>): void {
    if (this.running.get(key) === pull) this.running.delete(key);
  }
}
