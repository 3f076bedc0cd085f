/**
 * Resources reserved for one write outside of the object itself, such as quota. They are released
 * when the write finishes, unless confirmed, so that no failure path needs its own rollback.
 */
export class Reservation {
  private undo: (() => Promise<unknown>)[] = [];

  /**
   * Adds a resource to the reservation.
   * @param undo releases the reserved resource
   */
  add(undo: () => Promise<unknown>): void {
    this.undo.push(undo);
  }

  /** Commits the reservation, because the object was written. */
  confirm(): void {
    this.undo = [];
  }

  /** Returns whether there is anything to release. */
  get isOpen(): boolean {
    return this.undo.length > 0;
  }

  /**
   * Releases the reserved resources, if possible. If etcd is unreachable, the quota controller and
   * the Service allocation repair loop reconcile them later.
   */
  async release(): Promise<void> {
    await Promise.allSettled(this.undo.splice(0).map((undo) => undo()));
  }
}

/** Runs a write, then releases its reservation unless the write confirmed it. */
export async function reserving<T>(write: (reservation: Reservation) => Promise<T>): Promise<T> {
  const reservation = new Reservation();
  try {
    return await write(reservation);
  } finally {
    if (reservation.isOpen) await reservation.release();
  }
}
