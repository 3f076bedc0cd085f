import { isApiError, isNotFound } from "@flotilla/api";

/** Waits for a write, and ignores that the object has been deleted meanwhile. */
export async function tolerateNotFound(write: Promise<unknown>): Promise<void> {
  try {
    await write;
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}

/**
 * Awaits an API call, and ignores NotFound and Conflict errors. A change of the object leads to a
 * new check anyway.
 */
export async function tolerateNotFoundOrConflict(call: Promise<unknown>): Promise<void> {
  await call.catch((error) => {
    if (!isApiError(error, "NotFound", "Conflict")) throw error;
  });
}
