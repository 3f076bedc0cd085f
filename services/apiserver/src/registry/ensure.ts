import type { KubeObject, ResourceDefinition } from "@flotilla/api";
import { rfc3339, uuid } from "@flotilla/base";
import { cacheOf, keyOf } from "../storage/keys.ts";
import type { Kernel } from "./kernel.ts";
import { writeObject } from "./writes/transaction.ts";

/** Creates the object if it doesn't exist. @returns whether it was created */
export async function ensure(kernel: Kernel, definition: ResourceDefinition, namespace: string, object: KubeObject): Promise<boolean> {
  const key = keyOf(definition, namespace, object.metadata.name!);
  if (cacheOf(kernel, definition).get(key)) return false;
  const metadata = { ...object.metadata, uid: uuid(kernel.random), creationTimestamp: rfc3339(kernel.clock.now()) };
  const result = await writeObject(kernel, definition, { ...object, metadata });
  return result.ok;
}
