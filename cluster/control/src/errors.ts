/** An invalid request. The message tells the user what to do next. */
export class UsageError extends Error {
  override name = "UsageError";
}

/**
 * Thrown when a command is refused because it would erase data that can't be saved first. The
 * message says what and why. The client adds how to discard the data.
 */
export class DataLossError extends Error {
  override name = "DataLossError";
}

/** Thrown when a file asks for access to the host, and the user hasn't allowed that. */
export class HostAccessError extends UsageError {
  override name = "HostAccessError";
}

/**
 * Thrown when a fault's lease expired, or the fault belonged to a previous flotillad. Its owner may
 * inject it again.
 */
export class NoSuchFaultError extends Error {
  override name = "NoSuchFaultError";
}

/** Thrown for a fault that was healed on request. Its owner must not inject it again. */
export class HealedFaultError extends NoSuchFaultError {
  override name = "HealedFaultError";
}
