export class InvariantError extends Error {
  override name = "InvariantError";
}

/**
 * Checks an invariant that only a bug can violate. It is checked in production, too.
 * @throws InvariantError
 */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantError(message);
}

/**
 * Throws an InvariantError. Call it in the default branch of a switch over a union, so that the
 * code doesn't compile if the union gets a new member that the switch doesn't handle.
 */
export function unreachable(value: never): never {
  throw new InvariantError(`unreachable: ${JSON.stringify(value)}`);
}

const BUG_TYPES = [TypeError, RangeError, ReferenceError, SyntaxError, URIError];

/**
 * Returns whether the JavaScript engine has thrown this error. Its message is about our code, so it
 * means nothing to a user.
 */
export const isProgrammingError = (error: unknown): error is Error =>
  BUG_TYPES.some((type) => error instanceof type);

/** What the user reads instead of the message of a bug. */
export const BUG_MESSAGE = "this is a bug in Flotilla";

/**
 * Returns the error that shows a bug in Flotilla: `error` itself, or a cause whose message it
 * quotes. A quoted SyntaxError is no bug, because it says what is wrong with a file's JSON.
 */
export function findBug(error: unknown): Error | undefined {
  if (isProgrammingError(error)) return error;
  if (!(error instanceof Error)) return undefined;
  // The error may come from another bundle, which has its own copy of the class.
  if (error.name === "InvariantError") return error;

  const bug = findBug(error.cause);
  if (!bug || bug instanceof SyntaxError) return undefined;
  return error.message.includes(bug.message) ? bug : undefined;
}
