/** The command line itself is wrong. */
export class UsageError extends Error {
  override name = "UsageError";
}
