import { type Clock, raceTimeout } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";

/**
 * Tracks a pod's in-flight CRI calls that create or start something. A runtime continues a call
 * after the caller has timed out. A retry could give the pod two sandboxes or containers, and
 * double the load on a busy node. So the kubelet only stops waiting, and starts nothing new for the
 * pod until the first call has completed.
 */
export class PodStarts {
  private readonly running = new Set<Promise<unknown>>();
  /**
   * When the last call completed (monotonic). Earlier observations of the pod don't include its
   * result.
   */
  endedMs = Number.NEGATIVE_INFINITY;

  /**
   * Waits for a call for at most `limitMs`.
   * @throws RpcError DEADLINE_EXCEEDED on timeout, although the call continues
   */
  async wait<T>(clock: Clock, limitMs: number, call: Promise<T>): Promise<T> {
    this.running.add(call);
    const forget = () => {
      this.running.delete(call);
      this.endedMs = clock.monotonic();
    };
    call.then(forget, forget);
    return raceTimeout(clock, limitMs, call, () => {
      throw new RpcError(Code.DEADLINE_EXCEEDED, "context deadline exceeded");
    });
  }

  /**
   * Returns whether a call is still in flight. By the pod's next sync, it has already timed out.
   */
  get busy(): boolean {
    return this.running.size > 0;
  }
}
