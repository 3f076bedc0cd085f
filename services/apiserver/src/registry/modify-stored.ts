import type { KubeObject, ResourceDefinition, Stored } from "@flotilla/api";
import type { Entry } from "../storage/entry.ts";
import { storedBytes } from "../storage/views.ts";
import type { ServerContext } from "./context.ts";
import { compareAndSwap } from "./writes/compare-and-swap.ts";

/**
 * Changes a stored object on behalf of the server itself, without strategy and admission.
 * @param change returns the new object, or undefined to change nothing.
 * It may be called several times, and must not modify its argument
 */
export function modifyStored(
  ctx: Pick<ServerContext, "store">,
  def: ResourceDefinition,
  namespace: string,
  name: string,
  change: (current: Stored) => KubeObject | undefined,
): Promise<Entry> {
  return compareAndSwap<Entry>(ctx, def, namespace, name, async (stored) => {
    const object = change(stored.object);
    if (!object) return { result: stored };
    const written = await ctx.store.swap(
      stored.key,
      stored.revision,
      await storedBytes(def, object),
      stored.lease,
    );
    return written.ok ? { result: written.entry } : { newer: written.current };
  });
}
