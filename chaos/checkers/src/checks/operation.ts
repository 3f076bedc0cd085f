/**
 * One operation as its client saw it: the times of the call and of the answer, and the answer itself. All times come from one
 * clock. The unit doesn't matter, because only their order counts.
 */
export interface Operation<I, O> {
  /** Identifies the client in messages. */
  readonly client: number | string;
  readonly call: number;
  /** When the answer came, or Infinity if none came because of a timeout or a broken connection. */
  readonly return: number;
  readonly input: I;
  /** The answer, or undefined if the outcome is unknown. It may then take effect at any time after its call, or never. */
  readonly output: O | undefined;
}

/** A sequential object that defines which answers are right. `step` returns new states and never changes an existing one. */
export interface Model<S, I, O> {
  /** The state before the first operation. */
  init(): S;
  /**
   * Returns all states that may follow if `input` is answered with `output`, or none if this answer is impossible in `state`. If
   * the output is undefined, it returns every possible state.
   */
  step(state: S, input: I, output: O | undefined): readonly S[];
  /** Whether an operation with this answer changes nothing, in whatever state it happens. */
  isRead(input: I, output: O): boolean;
  /** Returns a key for the state. Two states have the same key only if they are equal. */
  key(state: S): string;
  /**
   * Returns the parts of the whole that an operation uses. Operations without common parts are checked separately
   * (P-compositionality).
   */
  parts(input: I): readonly string[];
  /** Describes the operation in one line, for messages. */
  describe(input: I, output: O | undefined): string;
}
