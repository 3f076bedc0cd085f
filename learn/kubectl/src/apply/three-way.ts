/**
 * Computes a three-way patch from the last-applied configuration, the new manifest and the live object. The result is a strategic merge
 * patch (community: strategic-merge-patch.md). Without a schema it is a JSON merge patch, which replaces lists entirely.
 *
 *   last applied  a: 1  b: 1        The user removed b, so it is deleted.
 *   manifest      a: 2              The user changed a, so it is set.
 *   live          a: 1  b: 1  c: 1  Another writer added c, so it is kept.
 */
import { isObject, jsonEqual } from "@flotilla/api";
import { type Field, findStruct, type StructType } from "@flotilla/api/schema/schema.ts";

type Obj = Record<string, unknown>;

/** @param schema undefined for custom resources */
export function threeWayPatch(schema: StructType | undefined, last: Obj, now: Obj, server: Obj): Obj {
  const patch: Obj = {};
  for (const [key, value] of Object.entries(now)) compareMember(patch, schema?.fields.get(key), key, [last[key], value, server[key]]);
  for (const key of Object.keys(last)) if (!(key in now)) patch[key] = null;
  return patch;
}

type Three<T = unknown> = readonly [last: T, now: T, server: T];

function compareMember(patch: Obj, field: Field | undefined, key: string, [last, now, server]: Three): void {
  if (isObject(now) && isObject(server)) {
    if (field?.patchStrategies.includes("replace")) {
      if (!jsonEqual(now, server)) patch[key] = now;
      return;
    }
    const inner = compareObjects(field, [isObject(last) ? last : {}, now, server]);
    if (Object.keys(inner).length > 0) patch[key] = inner;
  } else if (Array.isArray(now) && Array.isArray(server) && field?.patchStrategies.includes("merge")) {
    compareLists(patch, field, key, [Array.isArray(last) ? last : [], now, server]);
  } else if (server === undefined || !jsonEqual(now, server)) patch[key] = now;
}

/** With the retainKeys strategy, the server clears all fields that the manifest doesn't set, because they are mutually exclusive. */
function compareObjects(field: Field | undefined, [last, now, server]: Three<Obj>): Obj {
  const schema = field?.ref === undefined ? undefined : findStruct(field.ref);
  const patch = threeWayPatch(schema, last, now, server);
  if (!field?.patchStrategies.includes("retainKeys")) return patch;
  const keep = Object.keys(now).filter((key) => now[key] !== null);
  const more = Object.keys(server).some((key) => server[key] !== null && !(key in now));
  return keep.length > 0 && (more || Object.keys(patch).length > 0) ? { ...patch, $retainKeys: keep.sort() } : patch;
}

function compareLists(patch: Obj, field: Field, key: string, [last, now, server]: Three<unknown[]>): void {
  const { patchMergeKey } = field;
  if (patchMergeKey === undefined) return compareScalars(patch, key, [last, now, server]);
  const idOf = (item: unknown) => (isObject(item) ? item[patchMergeKey] : undefined);
  const like = (list: readonly unknown[], item: unknown) => list.find((other) => jsonEqual(idOf(other), idOf(item))) as Obj | undefined;
  const changed = (now as Obj[]).flatMap((item) => {
    const known = like(server, item);
    if (!known) return [item];
    const inner = compareObjects(field, [like(last, item) ?? {}, item, known]);
    return Object.keys(inner).length > 0 ? [{ ...inner, [patchMergeKey]: idOf(item) }] : [];
  });
  const removed = last.filter((item) => !like(now, item)).map((item) => ({ $patch: "delete", [patchMergeKey]: idOf(item) }));
  const items = [...changed, ...removed];
  const sameOrder = now.length === server.length && now.every((item, at) => jsonEqual(idOf(item), idOf(server[at])));
  if (items.length > 0) patch[key] = items;
  if ((items.length > 0 || !sameOrder) && server.length > 0)
    patch[`$setElementOrder/${key}`] = now.map((item) => ({ [patchMergeKey]: idOf(item) }));
}

function compareScalars(patch: Obj, key: string, [last, now, server]: Three<unknown[]>): void {
  const has = (list: readonly unknown[], item: unknown) => list.some((other) => jsonEqual(other, item));
  const added = now.filter((item) => !has(server, item));
  const removed = last.filter((item) => !has(now, item));
  if (added.length > 0) patch[key] = added;
  if (removed.length > 0) patch[`$deleteFromPrimitiveList/${key}`] = removed;
  if (removed.length > 0 || (server.length > 0 && !jsonEqual(now, server))) patch[`$setElementOrder/${key}`] = now;
}
