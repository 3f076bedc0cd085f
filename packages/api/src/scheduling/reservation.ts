/** What a scheduling cycle has reserved besides the node, such as volumes. */
export interface Reservation {
  /**
   * Completes the reservation before the pod is bound. If that is impossible, it releases the
   * reservation and rejects.
   * @param signal aborts if the pod is preempted. A commit that waits for something should then
   *   fail with the signal's reason.
   */
  commit(signal: AbortSignal): Promise<void>;
  /** Releases the reservation without committing, because another one in the same cycle failed. */
  release(): void;
}

/**
 * Combines reservations into one. If one of them can't be completed, those after it are released.
 */
export function combineReservations(parts: readonly Reservation[]): Reservation {
  const releaseFrom = (first: number) => {
    for (const part of parts.slice(first)) part.release();
  };
  return {
    release: () => releaseFrom(0),
    async commit(signal) {
      for (const [index, part] of parts.entries()) {
        if (signal.aborted) {
          releaseFrom(index);
          throw signal.reason;
        }
        await part.commit(signal).catch((error) => {
          releaseFrom(index + 1);
          throw error;
        });
      }
    },
  };
}
