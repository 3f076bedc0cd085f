/** Some fields hold untyped data (RawExtension), stored as JSON. Patches change its key order. */
import type { ResourceDefinition } from "../definition.ts";
import { isObject } from "../schema/conform.ts";
import { getStruct, type StructType } from "../schema/schema.ts";

const withRaw = new Map<StructType, boolean>();

/**
 * Puts the members of such data in `object` into another order, and leaves the rest as it is.
 * @param ordered returns a copy of the object with its members in that order
 */
export function orderRaw(
  { custom, schema }: ResourceDefinition,
  object: unknown,
  ordered: (object: unknown) => unknown,
): void {
  if (!custom && hasRaw(getStruct(schema))) takeRaw(getStruct(schema), object, ordered(object));
}

/** Returns whether objects of this type have such data. Few kinds do. */
function hasRaw(type: StructType): boolean {
  const known = withRaw.get(type);
  if (known !== undefined) return known;
  // Types can be recursive.
  withRaw.set(type, false);
  const found = [...type.fields.values()].some(
    ({ scalar, ref }) => scalar === "raw" || (ref !== undefined && hasRaw(getStruct(ref))),
  );
  withRaw.set(type, found);
  return found;
}

function takeRaw(type: StructType, tree: unknown, ordered: unknown): void {
  if (!isObject(tree) || !isObject(ordered)) return;
  for (const { json, scalar, ref, container } of type.fields.values()) {
    const value = tree[json];
    if (scalar === "raw" && value !== undefined) tree[json] = ordered[json];
    if (
      ref === undefined ||
      typeof value !== "object" ||
      value === null ||
      !hasRaw(getStruct(ref))
    ) {
      continue;
    }
    const same = ordered[json] as Record<string, unknown>;
    if (container === "one") {
      takeRaw(getStruct(ref), value, same);
    } else {
      for (const [key, inner] of Object.entries(value)) takeRaw(getStruct(ref), inner, same[key]);
    }
  }
}
