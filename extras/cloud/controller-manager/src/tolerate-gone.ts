import { isNotFound } from "@flotilla/api";

/** Waits for a write, and ignores that the object has been deleted meanwhile. */
export async function tolerateGone(write: Promise<unknown>): Promise<void> {
  await write.catch((error) => {
    if (!isNotFound(error)) throw error;
  });
}
