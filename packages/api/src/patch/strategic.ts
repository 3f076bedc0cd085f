/**
 * Applies strategic merge patches (community: strategic-merge-patch.md). Objects are merged member
 * by member. Lists are merged by the merge key in their schema, or as sets. Directives ($patch,
 * $setElementOrder, $retainKeys, $deleteFromPrimitiveList) change that.
 */
import { cloneJson, setMember } from "../json-equal.ts";
import { jsonText } from "../json-text.ts";
import { tooLarge } from "../limits.ts";
import { isObject } from "../schema/conform.ts";
import { type Field, findStruct, getStruct, type StructType } from "../schema/schema.ts";
import { addNulls } from "../schema/unset.ts";
import { apiError, errorWithoutReason } from "../status.ts";
import { goFormat } from "./go-format.ts";

type Obj = Record<string, unknown>;
const ORDER = "$setElementOrder/";
const DELETE_PRIMITIVES = "$deleteFromPrimitiveList/";
const RETAIN = "$retainKeys";
const DIRECTIVE = "$patch";

/**
 * A patch may name a list item several times, and each time the whole item is merged again. This
 * limits the size of these items.
 */
const MAX_REMERGED_CHARS = 512 * 1024;

/** What one patch has cost so far. */
interface Cost {
  remergedChars: number;
}

/**
 * Returns a new object with the patch applied.
 * @param type undefined below a free-form field, where lists are replaced as a whole
 */
export function applyStrategicPatch(type: StructType | undefined, live: Obj, patch: Obj): Obj {
  return mergeObject(type, live, patch, { remergedChars: 0 });
}

function mergeObject(type: StructType | undefined, live: Obj, patch: Obj, cost: Cost): Obj {
  const directive = patch[DIRECTIVE];
  if (directive === "replace") return withoutDirectives(patch);
  if (directive === "delete") return {};
  if (directive !== undefined) throw unknownDirective(directive, patch);

  const result: Obj = { ...live };
  retainKeys(result, patch);
  for (const [key, value] of Object.entries(patch)) {
    if (key === RETAIN || key.startsWith(ORDER)) continue;
    if (key.startsWith(DELETE_PRIMITIVES)) {
      deletePrimitives(result, key.slice(DELETE_PRIMITIVES.length), value);
    } else {
      mergeMember(type, result, key, value, patch[ORDER + key], cost);
    }
  }

  for (const key of Object.keys(patch)) {
    const name = key.startsWith(ORDER) ? key.slice(ORDER.length) : undefined;
    if (name !== undefined && patch[name] === undefined && Array.isArray(result[name])) {
      result[name] = inOrder(
        result[name],
        parseOrder(patch[key]),
        result[name],
        type?.fields.get(name)?.patchMergeKey,
      );
    }
  }

  return result;
}

function mergeMember(
  type: StructType | undefined,
  result: Obj,
  key: string,
  value: unknown,
  order: unknown,
  cost: Cost,
): void {
  if (value === null) {
    delete result[key];
    return;
  }
  const field = type?.fields.get(key);
  const live = result[key];
  if (isObject(value)) {
    if (field?.scalar === "raw" && isObject(live)) return mergeRaw(result, key, live, value);
    // What replaces a value isn't read as a patch: a null in it is a value, too.
    if (isObject(live) && field?.patchStrategies.includes("replace")) {
      return setMember(result, key, value);
    }
    const inner =
      field?.container === "one" && field.ref !== undefined ? findStruct(field.ref) : undefined;
    const merged = mergeObject(inner, isObject(live) ? live : {}, value, cost);
    if (value[DIRECTIVE] === "delete") {
      delete result[key];
    } else {
      setMember(result, key, merged);
    }
  } else if (Array.isArray(value) && Array.isArray(live)) {
    result[key] = field?.patchStrategies.includes("merge")
      ? mergeList(field, live, value, order, cost)
      : value;
  } else {
    setMember(result, key, plainValue(value));
  }
}

/**
 * Merges a schemaless value. Nested objects and lists can't be merged, since they have no patch
 * strategy.
 */
function mergeRaw(result: Obj, key: string, live: Obj, patch: Obj): void {
  const inner = Object.keys(patch).find(
    (name) =>
      (isObject(patch[name]) && isObject(live[name])) ||
      (Array.isArray(patch[name]) && Array.isArray(live[name])),
  );
  if (inner !== undefined) {
    throw errorWithoutReason(
      `unable to find api field in struct RawExtension for the json field ${JSON.stringify(inner)}`,
    );
  }
  result[key] = applyStrategicPatch(undefined, live, patch);
}

const unknownDirective = (directive: unknown, patch: Obj) =>
  errorWithoutReason(`unknown patch type: ${directive} in map: ${goFormat(patch)}`);

/**
 * Returns what a patch sets where the object has nothing to merge with: the value itself, without
 * its directives and nulls.
 */
function plainValue(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.filter((item) => !isObject(item) || item[DIRECTIVE] === undefined).map(plainValue);
  }
  if (!isObject(value)) return value;
  const members = Object.entries(withoutDirectives(value)).filter(([, inner]) => inner !== null);
  return Object.fromEntries(members.map(([key, inner]) => [key, plainValue(inner)]));
}

/**
 * Returns a copy of an item as clients would see it. Upstream patches what it would send to
 * clients, where some unset members are null.
 */
function asShown({ ref }: Field, item: unknown): unknown {
  if (!isObject(item) || ref === undefined) return item;
  const copy = cloneJson(item);
  addNulls(getStruct(ref), copy);
  return copy;
}

const getGoTypeName = (value: unknown) =>
  Array.isArray(value) ? "list" : value === null ? "null" : typeof value;

function mergeList(
  field: Field,
  live: unknown[],
  patch: unknown[],
  order: unknown,
  cost: Cost,
): unknown[] {
  if (new Set([...live, ...patch].map(getGoTypeName)).size > 1) {
    throw errorWithoutReason(
      `list element types are not identical: ${goFormat([live.map((item) => asShown(field, item)), patch])}`,
    );
  }

  const mergeKey = field.patchMergeKey;
  if (mergeKey === undefined || field.ref === undefined) {
    const different = [
      ...new Map([...live, ...patch].map((item) => [getItemId(item, undefined), item])).values(),
    ];
    return inOrder(different, checkedOrder(patch, order, undefined), live, undefined);
  }

  const items = patch as Obj[];
  const replaces = items.some((item) => item[DIRECTIVE] === "replace");
  if (replaces) return items.filter((item) => item[DIRECTIVE] !== "replace").map(withoutDirectives);

  const type = findStruct(field.ref);
  for (const item of items) {
    if (item[mergeKey] === undefined) throw withoutKey(item, mergeKey);
    if (item[DIRECTIVE] === "merge") {
      throw errorWithoutReason("merging lists cannot yet be specified in the patch");
    }
  }

  // Items are deleted first, wherever the patch names them.
  const deleted = new Set(
    items.filter((item) => item[DIRECTIVE] === "delete").map((item) => getItemId(item, mergeKey)),
  );
  const named = items.filter((item) => item[DIRECTIVE] !== "delete");
  const result = (live as Obj[]).filter((item) => !deleted.has(getItemId(item, mergeKey)));

  const indexes = firstIndexes(result, mergeKey);
  const merged = new Set<number>();
  for (const item of named) {
    const id = getItemId(item, mergeKey);
    const at = indexes.get(id) ?? result.length;
    indexes.set(id, at);
    if (merged.has(at)) cost.remergedChars += JSON.stringify(result[at]).length;
    if (cost.remergedChars > MAX_REMERGED_CHARS) {
      throw tooLarge("the patch names the same list items too often");
    }
    merged.add(at);
    result[at] = mergeObject(type, result[at] ?? {}, item, cost);
  }

  const keyless = (live as Obj[]).find((item) => item[mergeKey] === undefined);
  if (keyless) throw withoutKey(keyless, mergeKey);
  return inOrder(result, checkedOrder(named, order, mergeKey), live, mergeKey);
}

const withoutKey = (item: Obj, mergeKey: string) =>
  errorWithoutReason(`map: ${goFormat(item)} does not contain declared merge key: ${mergeKey}`);

/**
 * Returns a list item's identity. A patch may set the merge key to null, which the merged item
 * doesn't have.
 */
function getItemId(item: unknown, mergeKey: string | undefined): string {
  const id = mergeKey !== undefined && isObject(item) ? (item[mergeKey] ?? null) : item;
  return typeof id === "string" ? `"${id}` : jsonText(id);
}

/**
 * Maps each ID to its first index. A linear search per item would be quadratic with a malicious
 * patch.
 */
function firstIndexes(list: readonly unknown[], mergeKey: string | undefined): Map<string, number> {
  const indexes = new Map<string, number>();
  for (let at = list.length - 1; at >= 0; at--) indexes.set(getItemId(list[at], mergeKey), at);
  return indexes;
}

/** Returns a function that finds the index of an item in the list, or -1. */
function createIndexFinder(
  list: readonly unknown[],
  mergeKey: string | undefined,
): (item: unknown) => number {
  const indexes = firstIndexes(list, mergeKey);
  return (item) => indexes.get(getItemId(item, mergeKey)) ?? -1;
}

function parseOrder(order: unknown): unknown[] {
  if (!Array.isArray(order)) throw apiError("BadRequest", `the value of ${ORDER} must be a list`);
  return order;
}

/**
 * Returns the item order that the patch requests: $setElementOrder, which must list the patch's
 * items in the same order, or else the order of the patch itself.
 */
function checkedOrder(
  items: readonly unknown[],
  order: unknown,
  mergeKey: string | undefined,
): readonly unknown[] {
  if (order === undefined) return items;
  const requested = parseOrder(order);
  if (requested.length === 0) return requested;
  const ranks = items.map(createIndexFinder(requested, mergeKey));
  if (ranks.every((rank, at) => rank >= (ranks[at - 1] ?? 0))) return requested;
  const lists = `The order in patch list:\n${goFormat(items)}\n doesn't match $setElementOrder list:\n${goFormat(requested)}\n`;
  throw errorWithoutReason(lists);
}

/**
 * Sorts the merged items. The items in the patch's order come in that order. Each item that only
 * the server has stays before the ordered item that followed it in the live list (upstream:
 * mergeSortedSlice). With the live list [a, x, b] and the patch's order [b, a], the result is [x,
 * b, a].
 */
function inOrder(
  merged: readonly unknown[],
  order: readonly unknown[],
  live: readonly unknown[],
  mergeKey: string | undefined,
): unknown[] {
  const rank = createIndexFinder(order, mergeKey);
  const ranked = merged.map((item) => ({ item, rank: rank(item) }));
  const ordered = ranked
    .filter(({ rank }) => rank >= 0)
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
  const others = ranked.filter(({ rank }) => rank < 0).map(({ item }) => item);
  if (others.length === 0) return ordered;
  const findLiveIndex = createIndexFinder(live, mergeKey);
  const otherIndexes = others.map(findLiveIndex);
  const orderedIndexes = ordered.map(findLiveIndex);
  const result: unknown[] = [];
  let nextOrdered = 0;
  let nextOther = 0;
  for (;;) {
    const left = otherIndexes[nextOther];
    const right = orderedIndexes[nextOrdered];
    if (left === undefined || right === undefined) break;
    result.push(
      left >= 0 && right >= 0 && left < right ? others[nextOther++] : ordered[nextOrdered++],
    );
  }
  return [...result, ...ordered.slice(nextOrdered), ...others.slice(nextOther)];
}

/**
 * Removes all members that $retainKeys doesn't name. Fields with the patch strategy retainKeys use
 * it.
 */
function retainKeys(result: Obj, patch: Obj): void {
  const keep = patch[RETAIN];
  if (keep === undefined) return;
  const kept = new Set(Array.isArray(keep) ? keep : []);
  // kubectl also sets the members that it drops to null, such as rollingUpdate when a Deployment
  // changes to Recreate.
  const setsOthers = Object.keys(patch).some(
    (key) => !key.startsWith("$") && patch[key] !== null && !kept.has(key),
  );
  if (!Array.isArray(keep) || setsOthers) {
    throw apiError("BadRequest", "invalid patch format of retainKeys");
  }
  for (const key of Object.keys(result)) if (!kept.has(key)) delete result[key];
}

function deletePrimitives(result: Obj, key: string, values: unknown): void {
  const live = result[key];
  if (!Array.isArray(live) || !Array.isArray(values)) return;
  const find = createIndexFinder(values, undefined);
  result[key] = live.filter((item) => find(item) < 0);
}

function withoutDirectives(value: Obj): Obj {
  return Object.fromEntries(Object.entries(value).filter(([key]) => !key.startsWith("$")));
}
