import { isAlreadyExists, isNotFound } from "@flotilla/api";

/** Maximum number of retries when other clients create and delete the object concurrently. */
const MAX_CONFLICT_RETRIES = 10;

/**
 * Updates an object, or creates it if it doesn't exist. After losing a race in one of them, it
 * tries the other.
 */
export async function upsert<T>(update: () => Promise<T>, create: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await update();
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    try {
      return await create();
    } catch (error) {
      if (!isAlreadyExists(error) || attempt >= MAX_CONFLICT_RETRIES) throw error;
    }
  }
}
