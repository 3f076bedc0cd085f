/**
 * What was reserved for one write outside of the object itself, such as quota. Everything is given back when the write ends, unless it
 * was confirmed. So none of the many ways in which a write can fail has to think of it.
 */
export class Reservation {
  private undo: (() => Promise<unknown>)[] = [];

  /** @param undo gives back what was reserved */
  add(undo: () => Promise<unknown>): void {
    this.undo.push(undo);
  }

  /** Keeps everything, because the object was written. */
  confirm(): void {
    this.undo = [];
  }

  /** Whether there is anything to give back. */
  get isOpen(): boolean {
    return this.undo.length > 0;
  }

  /** If the store can't be reached, the controllers for quota and for the records of Services correct it later. */
  async release(): Promise<void> {
    await Promise.allSettled(this.undo.splice(0).map((undo) => undo()));
  }
}

/** Runs a write, and then gives back what was reserved for it unless the write has confirmed the reservation. */
export async function reserving<T>(write: (reservation: Reservation) => Promise<T>): Promise<T> {
  const reservation = new Reservation();
  try {
    return await write(reservation);
  } finally {
    if (reservation.isOpen) await reservation.release();
  }
}
