// The errors of reads at a revision that the store doesn't have yet, or no longer has.
import { type ApiError, apiError } from "@flotilla/api";

/** Clients know this error by its cause, and then list again without a version. */
export const tooLargeVersion = (revision: number, current: number): ApiError =>
  apiError("Timeout", `Timeout: Too large resource version: ${revision}, current: ${current}`, {
    causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version" }],
    retryAfterSeconds: 1,
  });

/** Returns the error for a read at a revision that the store has deleted. Other errors stay as they are. */
export const asExpired = (error: unknown, revision: number): unknown =>
  /compacted/.test((error as Error).message) ? apiError("Expired", `revision ${revision} has been compacted`) : error;
