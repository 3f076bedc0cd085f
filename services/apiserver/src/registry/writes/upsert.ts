import { isAlreadyExists, isNotFound } from "@flotilla/api";

/** How often other clients may create and delete the object in between. */
const CONFLICT_RETRIES_MAX = 10;

/** Updates an object, or creates it if there is none. If another client is faster with one of them, the other one is tried. */
export async function upsert<T>(update: () => Promise<T>, create: () => Promise<T>): Promise<T> {
  for (let race = 1; ; race++) {
    try {
      return await update();
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    try {
      return await create();
    } catch (error) {
      if (!isAlreadyExists(error) || race >= CONFLICT_RETRIES_MAX) throw error;
    }
  }
}
