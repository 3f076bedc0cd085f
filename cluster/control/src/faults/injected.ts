/**
 * What a fault has done so far. It proves that the fault took effect, so that an experiment doesn't
 * pass because nothing happened.
 */
export interface Effect {
  /** How often the fault took effect; 0 if it has done nothing yet. */
  hits: number;
  /** A human-readable description, such as "stopped etcd-cp1 (pid 4711)". */
  text: string;
}

/** A fault bound to its target. `FaultLeases` manages its lifecycle. */
export interface InjectedFault {
  /** Unix time at which the fault took effect, if that isn't immediate. */
  readonly sinceMs?: number | undefined;
  /**
   * Resources that only one fault can hold at a time, such as "the disk of etcd@cp1". A second
   * fault would overwrite the first or be healed along with it, so it is rejected.
   */
  readonly exclusive?: readonly string[];
  /** Resources that other faults may use too, but that none may have in `exclusive`. */
  readonly shared?: readonly string[];
  /**
   * Applies the fault. Called periodically while the fault is active, so that it also affects
   * targets that have restarted.
   */
  apply(): Promise<void>;
  effect(): Promise<Effect>;
  /** Reverts the fault. Idempotent. */
  heal(): Promise<void>;
}
