import type { KubeObject, OwnerReference } from "../types.ts";

/** Returns the owner reference with `controller: true`. */
export function getControllerRef(obj: KubeObject): OwnerReference | undefined {
  return obj.metadata.ownerReferences?.find((owner) => owner.controller === true);
}
