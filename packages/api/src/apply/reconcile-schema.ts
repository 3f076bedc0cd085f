/**
 * A CRD update may change a list or object from granular to atomic while managers own fields inside
 * it. Each of them then owns the entire value. The reverse needs no migration: the owner of the
 * atomic value owns none of its children.
 */
import type { KindVersions } from "../definition.ts";
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import type { KubeObject } from "../types.ts";
import { type FieldSet, isEmptySet, SELF } from "./field-set.ts";
import { itemShape, memberShape } from "./typed.ts";

type Entry = NonNullable<KubeObject["metadata"]["managedFields"]>[number];

/** Returns whether any of the object's managers owns a field inside an atomic value. */
export const hasOwnersInsideAtomic = (versions: KindVersions, { metadata }: KubeObject): boolean =>
  metadata.managedFields?.some((entry) => asAtomicOwner(versions, entry) !== entry) === true;

/**
 * Returns the object with ownership of fields inside atomic values widened to the entire value.
 * Doesn't mutate the argument.
 */
export function withAtomicOwners(versions: KindVersions, obj: KubeObject): KubeObject {
  const managedFields = obj.metadata.managedFields?.map((entry) => asAtomicOwner(versions, entry));
  return managedFields ? { ...obj, metadata: { ...obj.metadata, managedFields } } : obj;
}

function asAtomicOwner(versions: KindVersions, entry: Entry): Entry {
  const shape = versions.find(entry.apiVersion ?? "")?.shape;
  const fieldsV1 = shape && collapseAtomic(shape, entry.fieldsV1 as FieldSet);
  return !shape || fieldsV1 === entry.fieldsV1 ? entry : { ...entry, fieldsV1 };
}

/**
 * Returns the same set if it has no paths inside atomic values. The set may come from a client, so
 * it may be malformed.
 */
function collapseAtomic(shape: Shape, set: FieldSet): FieldSet {
  if (!isObject(set) || isEmptySet(set) || shape.kind === "scalar" || shape.kind === "any") {
    return set;
  }
  if (shape.kind === "list" || ("atomic" in shape && shape.atomic)) return {};
  const hasItems = shape.kind === "set" || shape.kind === "list-map";
  let changed: FieldSet | undefined;
  for (const element in set) {
    if (element === SELF || element.startsWith("f:") === hasItems) continue;
    const inner = hasItems ? itemShape(shape) : memberShape(shape, element.slice("f:".length));
    const child = set[element];
    if (!inner || !child) continue;
    const below = collapseAtomic(inner, child);
    if (below !== child) (changed ??= { ...set })[element] = below;
  }
  return changed ?? set;
}
