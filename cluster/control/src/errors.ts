/** An invalid request. The message tells the user what to do next. */
export class UsageError extends Error {
  override name = "UsageError";
}

/**
 * A restore was refused, because the state that it would replace can't be saved. The message says
 * why.
 */
export class IrreversibleRestoreError extends Error {
  override name = "IrreversibleRestoreError";
}

/**
 * The fault's lease expired, or the fault belonged to a previous flotillad. Its owner may inject it
 * again.
 */
export class NoSuchFaultError extends Error {
  override name = "NoSuchFaultError";
}

/** The fault was healed on request. Its owner must not inject it again. */
export class HealedFaultError extends NoSuchFaultError {
  override name = "HealedFaultError";
}
