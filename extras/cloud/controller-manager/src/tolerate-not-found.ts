import { isNotFound } from "@flotilla/api";

/** Awaits a write and ignores NotFound errors. */
export async function tolerateNotFound(write: Promise<unknown>): Promise<void> {
  await write.catch((error) => {
    if (!isNotFound(error)) throw error;
  });
}
