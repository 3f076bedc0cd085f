/**
 * Upstream stores objects as protobuf, which can't distinguish an empty list from a nil one. Its
 * responses have null for some of these lists and omit the others. We store objects in that form,
 * so that most responses can reuse the stored JSON.
 */
import type { ResourceDefinition } from "./definition.ts";
import { cloneJson } from "./json-equal.ts";
import { getProtobufSchema } from "./protobuf/envelope.ts";
import { getStruct } from "./schema/schema.ts";
import { addNulls, dropUnset } from "./schema/unset.ts";
import type { KubeObject } from "./types.ts";

/**
 * Adds the nulls of unset lists and times to an object of a built-in kind, which may be in another
 * version than `def`. Returns it.
 * @param wasStored false if upstream sends the object as it got it, so that empty lists stay
 */
export function withNulls(
  def: ResourceDefinition,
  object: KubeObject,
  wasStored = true,
): KubeObject {
  const schema = def.custom ? undefined : getProtobufSchema(object);
  if (schema !== undefined) {
    addNulls(getStruct(schema), object as Record<string, unknown>, wasStored);
  }
  return object;
}

/**
 * Returns a copy of a stored object without its nulls and empty lists. Updates start from it, so
 * unset fields have no owner.
 */
export function withoutUnset(def: ResourceDefinition, object: KubeObject): KubeObject {
  const copy = cloneJson(object);
  if (!def.custom) dropUnset(getStruct(def.schema), copy as Record<string, unknown>);
  return copy;
}
