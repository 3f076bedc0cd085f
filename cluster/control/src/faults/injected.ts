/** What a fault has done so far. It proves that the fault took effect, so that an experiment doesn't pass because nothing happened. */
export interface Effect {
  /** How often the fault took effect; 0 if it has done nothing yet. */
  struck: number;
  /** The same for people, such as "stopped etcd-cp1 (pid 4711)". */
  text: string;
}

/** A fault in one of its targets. `FaultLeases` decides when it begins and ends. */
export interface Injected {
  /** Unix time at which the fault began to take effect, if that takes a moment. */
  readonly since_ms?: number | undefined;
  /**
   * Names what only one fault can control at a time, such as "the disk of etcd@cp1". A second fault would replace the first one, or be
   * taken back with it, so it is refused.
   */
  readonly exclusive?: readonly string[];
  /** Makes the target fail. It is called again and again while the fault lasts, to hit what has started again since. */
  strike(): Promise<void>;
  effect(): Promise<Effect>;
  /** Takes the fault back. It does nothing if the fault isn't there, so it can be repeated. */
  heal(): Promise<void>;
}
