import { cloneJson, isApiError, type KubeObject, type ResourceDefinition } from "@flotilla/api";
import { hookOf } from "../../storage/hooks.ts";
import { cacheOf, keyOf } from "../../storage/keys.ts";
import type { Kernel } from "../kernel.ts";

/**
 * Returns what `validate` returns. Upstream reserves the addresses and ports of a Service before anything else. So if nothing can be
 * reserved, clients only hear that, and nothing about other errors, quota or warnings.
 */
export async function validated<T>(
  kernel: Kernel,
  def: ResourceDefinition,
  object: KubeObject,
  old: KubeObject | undefined,
  dryRun: boolean,
  validate: () => T,
): Promise<T> {
  const hook = hookOf(kernel.hooks, def);
  const reserve = dryRun ? hook?.beforeDryRun : hook?.checkWrite;
  let result: T;
  try {
    result = validate();
  } catch (error) {
    if (!reserve || !isApiError(error, "Invalid")) throw error;
    await reserve(object, old);
    // Some errors name what was chosen, such as a node port that two ports would share.
    validate();
    throw error;
  }
  if (reserve) {
    const { namespace = "", name = "" } = object.metadata;
    // Clients that create an object which is there already must hear just that, and not that its own address is taken.
    const isThere = !old && cacheOf(kernel, def).get(keyOf(def, namespace, name)) !== undefined;
    // What is chosen here belongs to nobody yet, so it doesn't go into the object.
    if (!isThere) await reserve(cloneJson(object), old);
  }
  return result;
}
