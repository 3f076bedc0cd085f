/**
 * Returns whether `error` is one of Node's system errors with one of these codes, such as ENOENT.
 */
export function hasErrorCode(error: unknown, ...codes: readonly string[]): boolean {
  return (
    typeof error === "object" &&
    error !== null &&
    "code" in error &&
    typeof error.code === "string" &&
    codes.includes(error.code)
  );
}

/**
 * Returns a rejection handler that turns the expected system errors into undefined and rethrows all
 * others.
 * @example await rmdir(path).catch(ignoreErrorCodes("ENOENT", "ENOTEMPTY"))
 */
export function ignoreErrorCodes(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!hasErrorCode(error, ...codes)) throw error;
  };
}

/**
 * A rejection handler that turns ENOENT into undefined and rethrows all other errors.
 * @example const text = await readFile(path, "utf8").catch(undefinedIfMissing)
 */
export const undefinedIfMissing: (error: unknown) => undefined = ignoreErrorCodes("ENOENT");

/**
 * Calls a synchronous function. Returns undefined if it throws a system error with one of these
 * codes, and rethrows all other errors.
 * @example const names = unlessErrorCode(["ENOENT"], () => readdirSync(path)) ?? []
 */
export function unlessErrorCode<T>(codes: readonly string[], call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    if (!hasErrorCode(error, ...codes)) throw error;
    return undefined;
  }
}

/** Returns the message of anything that was thrown. */
export const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
