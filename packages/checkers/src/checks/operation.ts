/**
 * One operation as its client observed it: the call and return times, and the response. All times
 * come from one clock. The unit doesn't matter, only their order.
 */
export interface Operation<I, O> {
  /** Identifies the client in messages. */
  readonly client: number | string;
  readonly call: number;
  /** The time when the response arrived, or Infinity after a timeout or a broken connection. */
  readonly return: number;
  readonly input: I;
  /**
   * The response, or undefined if the operation is indeterminate: it may take effect at any time
   * after its call, or never.
   */
  readonly output: O | undefined;
}

/** A sequential specification. `step` returns new states and never mutates an existing one. */
export interface Model<S, I, O> {
  /** Returns the state before the first operation. */
  init(): S;
  /**
   * Returns all possible next states if `input` returns `output`, or none if that is impossible in
   * `state`. An undefined output allows every outcome.
   */
  step(state: S, input: I, output: O | undefined): readonly S[];
  /** Returns whether an operation with this response is read-only in every state. */
  isRead(input: I, output: O): boolean;
  /** Returns a key for the state. Two states have the same key only if they are equal. */
  key(state: S): string;
  /**
   * Returns the keys that an operation touches. Operations with disjoint keys are checked
   * separately (P-compositionality).
   */
  keys(input: I): readonly string[];
  /** Describes the operation in one line, for messages. */
  describe(input: I, output: O | undefined): string;
}
