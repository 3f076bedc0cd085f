import { findBug } from "@flotilla/base";

/** Thrown when a file that the cluster requires is corrupt and can't be regenerated. */
export class DamagedFileError extends Error {
  override name = "DamagedFileError";

  constructor(file: string, cause: Error) {
    // The message of a TypeError is about our code, and not about the file.
    const hasWrongShape = findBug(cause) && !(cause instanceof SyntaxError);
    const reason = hasWrongShape ? "a field is missing or has the wrong type" : cause.message;
    super(
      `${file} is damaged (${reason}). Restore it from a backup, or delete the cluster with: flotilla down`,
      { cause },
    );
  }
}
