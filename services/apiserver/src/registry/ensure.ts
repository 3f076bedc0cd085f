import type { KubeObject, ResourceDefinition } from "@flotilla/api";
import { rfc3339, uuid } from "@flotilla/base";
import { getCache, getStorageKey } from "../storage/keys.ts";
import type { ServerContext } from "./context.ts";
import { writeObject } from "./writes/transaction.ts";

/**
 * Creates the object if it doesn't exist.
 * @returns whether it was created
 */
export async function ensure(
  ctx: ServerContext,
  definition: ResourceDefinition,
  namespace: string,
  object: KubeObject,
): Promise<boolean> {
  const key = getStorageKey(definition, namespace, object.metadata.name!);
  if (getCache(ctx, definition).get(key)) return false;
  const metadata = {
    ...object.metadata,
    uid: uuid(ctx.random),
    creationTimestamp: rfc3339(ctx.clock.now()),
  };
  const result = await writeObject(ctx, definition, { ...object, metadata });
  return result.ok;
}
