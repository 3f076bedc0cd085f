import type { Pod } from "@flotilla/api";
import { combineReservations, podKey, type Reservation } from "@flotilla/api/scheduling/index.ts";
import type { ReservedBy } from "./decide.ts";

/**
 * Tracks the pods in the PreBind phase, whose reservations are being committed. Such a pod is only
 * assumed in the scheduler's cache, so it can be preempted without being deleted.
 */
export class PreBinds {
  private readonly running = new Map<string, AbortController>();

  /**
   * Completes the reservations. Rejects if the pod must not be bound, because one of them has
   * failed or the pod was preempted.
   * @param nominationWrite is waited for first. The pod can be preempted during this time, too.
   */
  async run(
    pod: Pod,
    reservations: readonly ReservedBy[],
    nominationWrite: Promise<void> | undefined,
  ): Promise<void> {
    const preemption = new AbortController();
    this.running.set(podKey(pod), preemption);
    try {
      await nominationWrite;
      await combineReservations(reservations.map(withPluginName)).commit(preemption.signal);
      preemption.signal.throwIfAborted();
    } finally {
      this.running.delete(podKey(pod));
    }
  }

  /**
   * Keeps a victim from being bound. Returns false if it is too late for that, so that the pod must
   * be deleted.
   */
  preempt(victim: Pod): boolean {
    const preemption = this.running.get(podKey(victim));
    preemption?.abort(new Error("preempted by DefaultPreemption"));
    return preemption !== undefined;
  }
}

/** Wraps a reservation so that its errors name the plugin that failed. */
function withPluginName(reservation: ReservedBy): Reservation {
  return {
    release: () => reservation.release(),
    async commit(signal) {
      try {
        await reservation.commit(signal);
      } catch (error) {
        throw new Error(
          `running PreBind plugin "${reservation.plugin}": ${(error as Error).message}`,
          { cause: error },
        );
      }
    },
  };
}
