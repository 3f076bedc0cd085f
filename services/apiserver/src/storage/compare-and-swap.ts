import type { Entry } from "./entry.ts";
import { isOutcomeUnknown } from "./etcd/client.ts";
import type { EtcdStore } from "./etcd-store.ts";
import { resourceOfKey } from "./keys.ts";

/** Maximum number of retries after conflicts. */
const MAX_CONFLICT_RETRIES = 50;

/** The result of an attempt. */
export type Attempt<T> =
  /**
   * The attempt has succeeded. `unchanged` means that nothing was written. This is valid only if
   * the attempt saw the latest object.
   */
  | { result: T; unchanged?: boolean }
  /**
   * Another writer has changed the object in the meantime. This is the latest version, or undefined
   * if it was deleted.
   */
  | { newer: Entry | undefined };

/**
 * Updates a stored object, like upstream's GuaranteedUpdate. `attempt` gets the object (or
 * undefined if there is none) and writes the new version only if the revision is unchanged. On a
 * conflict, it is retried with the newer object:
 *
 *   cached object ──► attempt ──► written ──────────────────────► result
 *                      ▲    ├───► conflict ───────────────────┐
 *                      │    └───► rejected, or unchanged ──► live read from etcd
 *                      └──────────────────────────────────────┘
 *  The first attempt uses the cache, which saves a read but may be stale. So if it fails or is a no-op, it is retried with the latest
 *  object from etcd.
 * @throws any error of `attempt`; the error of `conflictError` after too many conflicts
 */
export async function compareAndSwap<T>(
  store: Pick<EtcdStore, "cache" | "read">,
  key: string,
  attempt: (stored: Entry | undefined) => Promise<Attempt<T>>,
  conflictError: () => Error,
): Promise<T> {
  let stored = store.cache(resourceOfKey(key)).get(key);
  let newest = stored === undefined;
  if (newest) stored = await store.read(key);
  for (let tries = 0; tries < MAX_CONFLICT_RETRIES; tries++) {
    const seen = stored;
    try {
      const outcome = await attempt(seen);
      if ("newer" in outcome) {
        stored = outcome.newer;
      } else if (newest || !outcome.unchanged) {
        return outcome.result;
      } else {
        stored = await store.read(key);
      }
    } catch (error) {
      // If the write may have succeeded, a newer object may be its own result. A patch would then
      // be applied twice.
      if (newest || isOutcomeUnknown(error)) throw error;
      stored = await store.read(key);
      if (stored?.revision === seen?.revision) throw error;
    }
    newest = true;
  }
  throw conflictError();
}
