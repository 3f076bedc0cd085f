/**
 * The author of a CustomResourceDefinition may make a list or an object atomic while managers own parts of it. Each of them then owns
 * the whole value. The other direction needs nothing: who owned the whole value owns none of its parts.
 */
import type { KindVersions } from "../definition.ts";
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import type { KubeObject } from "../types.ts";
import { type FieldSet, isEmptySet, SELF } from "./field-set.ts";
import { itemShape, memberShape } from "./typed.ts";

type Entry = NonNullable<KubeObject["metadata"]["managedFields"]>[number];

/** Returns whether one of the object's managers owns a part of an atomic value. */
export const hasPartOwners = (versions: KindVersions, { metadata }: KubeObject): boolean =>
  metadata.managedFields?.some((entry) => asWholeOwner(versions, entry) !== entry) === true;

/** Returns the object with managers that own atomic values only as a whole. The argument isn't changed. */
export function withWholeOwners(versions: KindVersions, obj: KubeObject): KubeObject {
  const managedFields = obj.metadata.managedFields?.map((entry) => asWholeOwner(versions, entry));
  return managedFields ? { ...obj, metadata: { ...obj.metadata, managedFields } } : obj;
}

function asWholeOwner(versions: KindVersions, entry: Entry): Entry {
  const shape = versions.find(entry.apiVersion ?? "")?.shape;
  const fieldsV1 = shape && withoutParts(shape, entry.fieldsV1 as FieldSet);
  return !shape || fieldsV1 === entry.fieldsV1 ? entry : { ...entry, fieldsV1 };
}

/** Returns the same set if it has no parts of atomic values. A client may have sent the set, so it may be malformed. */
function withoutParts(shape: Shape, set: FieldSet): FieldSet {
  if (!isObject(set) || isEmptySet(set) || shape.kind === "scalar" || shape.kind === "any") return set;
  if (shape.kind === "list" || ("atomic" in shape && shape.atomic)) return {};
  const hasItems = shape.kind === "set" || shape.kind === "list-map";
  let changed: FieldSet | undefined;
  for (const element in set) {
    if (element === SELF || element.startsWith("f:") === hasItems) continue;
    const inner = hasItems ? itemShape(shape) : memberShape(shape, element.slice("f:".length));
    const below = inner ? withoutParts(inner, set[element]!) : set[element]!;
    if (below !== set[element]) (changed ??= { ...set })[element] = below;
  }
  return changed ?? set;
}
