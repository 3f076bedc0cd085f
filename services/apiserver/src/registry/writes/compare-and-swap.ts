import type { ResourceDefinition } from "@flotilla/api";
import { conflict, MODIFIED, notFound } from "../../request/errors.ts";
import { type Attempt, compareAndSwap as swapKey } from "../../storage/compare-and-swap.ts";
import type { Entry } from "../../storage/entry.ts";
import { getStorageKey } from "../../storage/keys.ts";
import type { ServerContext } from "../context.ts";

/**
 * Changes an object of a kind by compare-and-swap (see storage/compare-and-swap.ts).
 * @throws ApiError NotFound; ApiError Conflict after too many conflicts; any error of `attempt`
 */
export function compareAndSwap<T>(
  { store }: Pick<ServerContext, "store">,
  def: ResourceDefinition,
  namespace: string,
  name: string,
  attempt: (stored: Entry) => Promise<Attempt<T>>,
): Promise<T> {
  const change = async (stored: Entry | undefined) => {
    if (!stored) throw notFound(def, name);
    return attempt(stored);
  };
  return swapKey(store, getStorageKey(def, namespace, name), change, () =>
    conflict(def, name, MODIFIED),
  );
}
