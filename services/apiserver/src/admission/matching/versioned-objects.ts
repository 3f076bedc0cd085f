import type { KubeObject, ResourceDefinition } from "@flotilla/api";
import { objectAs } from "../../storage/views.ts";
import type { AdmissionAttributes } from "../plugin.ts";

/** The objects of a request, converted to the version that a webhook or policy expects. */
export interface VersionedObjects {
  view: ResourceDefinition;
  object: KubeObject | undefined;
  old: KubeObject | undefined;
}

/**
 * Converts the objects of a request. The bodies of subresources such as Eviction have only one
 * version.
 */
export async function toVersionedObjects(
  { definition, subresource }: AdmissionAttributes,
  view: ResourceDefinition,
  object: KubeObject | undefined,
  old: KubeObject | undefined,
): Promise<VersionedObjects> {
  if (subresource !== "" || view === definition) return { view, object, old };
  const convert = (one: KubeObject | undefined) => one && objectAs(one, definition, view);
  const [newObject, oldObject] = await Promise.all([convert(object), convert(old)]);
  return { view, object: newObject, old: oldObject };
}
