import { applyDefaults, cloneJson, type KubeObject, type ResourceDefinition } from "@flotilla/api";
import { objectAs } from "../../storage/views.ts";

/**
 * Lets a webhook or policy change the object in the version of `view`, and then fills in defaults.
 * The caller's object is changed in place. Returns whether it has changed.
 */
export async function mutateInVersion(
  requestDefinition: ResourceDefinition,
  view: ResourceDefinition,
  object: KubeObject,
  change: (versioned: KubeObject) => KubeObject,
): Promise<boolean> {
  const before = JSON.stringify(object);
  const changed = change(cloneJson(await objectAs(object, requestDefinition, view)));
  applyDefaults(view, changed);
  const converted = await objectAs(changed, view, requestDefinition);
  for (const key of Object.keys(object)) delete object[key];
  Object.assign(object, converted);
  return JSON.stringify(object) !== before;
}
