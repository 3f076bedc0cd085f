/**
 * Computes a three-way patch from the last-applied configuration, the new manifest and the live
 * object. The result is a strategic merge patch (community: strategic-merge-patch.md). Without a
 * schema it is a JSON merge patch, which replaces lists entirely.
 *
 *   last applied  a: 1  b: 1        The user removed b, so it is deleted.
 *   manifest      a: 2              The user changed a, so it is set.
 *   live          a: 1  b: 1  c: 1  Another writer added c, so it is kept.
 */
import { isObject, jsonEqual } from "@flotilla/api";
import { type Field, findStruct, type StructType } from "@flotilla/api/schema/schema.ts";

type Obj = Record<string, unknown>;

/**
 * Returns the patch that gives `live` the fields of `modified`, and deletes those that were applied
 * last time but are now missing.
 * @param schema undefined for custom resources
 */
export function threeWayPatch(
  schema: StructType | undefined,
  last: Obj,
  modified: Obj,
  live: Obj,
): Obj {
  const patch: Obj = {};
  for (const [key, value] of Object.entries(modified)) {
    compareField(patch, schema?.fields.get(key), key, [last[key], value, live[key]]);
  }
  for (const key of Object.keys(last)) if (!(key in modified)) patch[key] = null;
  return patch;
}

type Three<T = unknown> = readonly [last: T, modified: T, live: T];

function compareField(
  patch: Obj,
  field: Field | undefined,
  key: string,
  [last, modified, live]: Three,
): void {
  if (isObject(modified) && isObject(live)) {
    if (field?.patchStrategies.includes("replace")) {
      if (!jsonEqual(modified, live)) patch[key] = modified;
      return;
    }
    const inner = compareObjects(field, [isObject(last) ? last : {}, modified, live]);
    if (Object.keys(inner).length > 0) patch[key] = inner;
  } else if (
    Array.isArray(modified) &&
    Array.isArray(live) &&
    field?.patchStrategies.includes("merge")
  ) {
    compareLists(patch, field, key, [Array.isArray(last) ? last : [], modified, live]);
  } else if (live === undefined || !jsonEqual(modified, live)) {
    patch[key] = modified;
  }
}

/**
 * Returns the three-way patch for a field that is an object. With the retainKeys strategy, the
 * server clears all fields that the manifest doesn't set, because they are mutually exclusive.
 */
function compareObjects(field: Field | undefined, [last, modified, live]: Three<Obj>): Obj {
  const schema = field?.ref === undefined ? undefined : findStruct(field.ref);
  const patch = threeWayPatch(schema, last, modified, live);
  if (!field?.patchStrategies.includes("retainKeys")) return patch;
  const keep = Object.keys(modified).filter((key) => modified[key] !== null);
  const more = Object.keys(live).some((key) => live[key] !== null && !(key in modified));
  return keep.length > 0 && (more || Object.keys(patch).length > 0)
    ? { ...patch, $retainKeys: keep.sort() }
    : patch;
}

function compareLists(
  patch: Obj,
  field: Field,
  key: string,
  [last, modified, live]: Three<unknown[]>,
): void {
  const { patchMergeKey } = field;
  if (patchMergeKey === undefined) return compareScalars(patch, key, [last, modified, live]);

  const getId = (item: unknown) => (isObject(item) ? item[patchMergeKey] : undefined);
  const withSameKey = (list: readonly unknown[], item: unknown) =>
    list.filter((other) => jsonEqual(getId(other), getId(item))) as Obj[];

  const changed: Obj[] = [];
  for (const [at, item] of (modified as Obj[]).entries()) {
    // Merge keys aren't always unique: a Service may have port 53 for UDP and for TCP. Such items
    // are compared in their order.
    const occurrence = withSameKey(modified.slice(0, at), item).length;
    const known = withSameKey(live, item)[occurrence];
    if (!known) {
      changed.push(item);
      continue;
    }
    const inner = compareObjects(field, [withSameKey(last, item)[occurrence] ?? {}, item, known]);
    if (Object.keys(inner).length > 0) changed.push({ ...inner, [patchMergeKey]: getId(item) });
  }
  const removed = last
    .filter((item) => withSameKey(modified, item).length === 0)
    .map((item) => ({ $patch: "delete", [patchMergeKey]: getId(item) }));
  const items = [...changed, ...removed];

  const sameOrder =
    modified.length === live.length &&
    modified.every((item, at) => jsonEqual(getId(item), getId(live[at])));
  if (items.length > 0) patch[key] = items;
  if ((items.length > 0 || !sameOrder) && live.length > 0) {
    patch[`$setElementOrder/${key}`] = modified.map((item) => ({ [patchMergeKey]: getId(item) }));
  }
}

function compareScalars(patch: Obj, key: string, [last, modified, live]: Three<unknown[]>): void {
  const has = (list: readonly unknown[], item: unknown) =>
    list.some((other) => jsonEqual(other, item));
  const added = modified.filter((item) => !has(live, item));
  const removed = last.filter((item) => !has(modified, item));
  if (added.length > 0) patch[key] = added;
  if (removed.length > 0) patch[`$deleteFromPrimitiveList/${key}`] = removed;
  if (removed.length > 0 || (live.length > 0 && !jsonEqual(modified, live))) {
    patch[`$setElementOrder/${key}`] = modified;
  }
}
