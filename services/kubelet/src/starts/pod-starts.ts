import { type Clock, raceTimeout } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";

/**
 * The calls to the runtime that start something of one pod. A runtime goes on with a call even if nobody waits for it any more. If the
 * call were made again, the pod could get two sandboxes or containers, and a busy machine would have twice the work. So the kubelet
 * only stops waiting for a while, and begins nothing new for the pod until the first call has ended.
 */
export class PodStarts {
  private readonly running = new Set<Promise<unknown>>();
  /** When the last call has ended (monotonic). What was seen of the pod before doesn't show its result. */
  ended_ms = Number.NEGATIVE_INFINITY;

  /** Waits for a call, but at most for `limit_ms`. @throws RpcError DEADLINE_EXCEEDED if it takes longer, although it goes on */
  async wait<T>(clock: Clock, limit_ms: number, call: Promise<T>): Promise<T> {
    this.running.add(call);
    const forget = () => {
      this.running.delete(call);
      this.ended_ms = clock.monotonic();
    };
    call.then(forget, forget);
    return raceTimeout(clock, limit_ms, call, () => {
      throw new RpcError(Code.DEADLINE_EXCEEDED, "context deadline exceeded");
    });
  }

  /** Whether a call still runs. Nobody waits for its result any more when the pod is synced again. */
  get busy(): boolean {
    return this.running.size > 0;
  }
}
