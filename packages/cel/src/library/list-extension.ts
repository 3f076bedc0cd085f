/**
 * The list functions of cel-go (ext.Lists, version 3): slice, flatten, reverse, distinct, sort,
 * sortBy and lists.range.
 */
import { zip } from "@flotilla/base";
import { compare, equal } from "../equal.ts";
import { EvaluationError } from "../errors.ts";
import { Evaluation, MAX_CALL_COST } from "../evaluation.ts";
import { fn, type Library, method, type Overload } from "../functions.ts";
import { ArrayList, getTypeName, ListValue, type Value } from "../values.ts";

/** The types whose values have an order, so that lists can be sorted by them. */
export const COMPARABLE = [
  "int",
  "uint",
  "double",
  "bool",
  "duration",
  "timestamp",
  "string",
  "bytes",
];

/** A new list costs 10, and 1 more for each element. */
const LIST_COST = 10;
const newList = (evaluation: Evaluation, items: readonly Value[]): ListValue => {
  evaluation.charge(LIST_COST + items.length);
  return new ArrayList(items);
};

/** Charges for comparing all elements with one another. Strings and bytes cost slightly more. */
function chargeComparisons(evaluation: Evaluation, keys: readonly Value[]): void {
  const isText = typeof keys[0] === "string" || keys[0] instanceof Uint8Array;
  evaluation.charge(LIST_COST + Math.floor(keys.length ** 2 * (isText ? 2.1 : 2)));
}

function slice(list: ListValue, from: bigint, to: bigint, evaluation: Evaluation): ListValue {
  const reject = (why: string) => new EvaluationError(`cannot slice(${from}, ${to}), ${why}`);
  if (from < 0n || to < 0n) throw reject("negative indexes not supported");
  if (from > to) throw reject("start index must be less than or equal to end index");
  if (to > BigInt(list.size)) throw reject(`list is length ${list.size}`);
  return newList(
    evaluation,
    Array.from({ length: Number(to - from) }, (_, index) => list.at(Number(from) + index)),
  );
}

function flatten(
  list: ListValue,
  depth: bigint,
  evaluation: Evaluation,
  flat: Value[] = [],
): Value[] {
  if (depth < 0n) throw new EvaluationError("level must be non-negative");
  // A list can contain the same list many times, so the result can be exponentially larger than
  // what it cost to build.
  evaluation.workOnItems(list.size);
  for (const item of list) {
    if (item instanceof ListValue && depth > 0n) {
      flatten(item, depth - 1n, evaluation, flat);
    } else {
      flat.push(item);
    }
  }
  return flat;
}

function distinct(list: ListValue, evaluation: Evaluation): ListValue {
  const items = [...list];
  chargeComparisons(evaluation, items);
  // The charge above assumes small elements. This second limit ends the work if they are large.
  const large = new Evaluation([], MAX_CALL_COST);
  const kept: Value[] = [];
  for (const item of items) if (!kept.some((other) => equal(item, other, large))) kept.push(item);
  return new ArrayList(kept);
}

/** Returns the items sorted by their keys. Items with equal keys keep their order. */
export function sortedBy(
  items: readonly Value[],
  keys: readonly Value[],
  evaluation: Evaluation,
): ListValue {
  chargeComparisons(evaluation, keys);
  const [first] = keys;
  if (first !== undefined && compare(first, first) === undefined) {
    throw new EvaluationError("list elements must be comparable");
  }
  if (first !== undefined && keys.some((key) => getTypeName(key) !== getTypeName(first))) {
    throw new EvaluationError("list elements must have the same type");
  }
  const sorted = zip(keys, items).sort(([a], [b]) => compare(a, b)!);
  return new ArrayList(sorted.map(([, item]) => item));
}

function range(count: bigint, evaluation: Evaluation): ListValue {
  // No budget allows a longer list, so it isn't created at all.
  const size = Number(count > BigInt(MAX_CALL_COST) ? MAX_CALL_COST : count);
  evaluation.charge(LIST_COST + Math.max(size, 0));
  return new ArrayList(Array.from({ length: Math.max(size, 0) }, (_, index) => BigInt(index)));
}

export const LIST_EXTENSION: Library = [
  method("slice", "list<A>, int, int -> list<A>", ([list, from, to], evaluation) =>
    slice(list, from, to, evaluation),
  ),
  method("flatten", "list<list<A>> -> list<A>", ([list], evaluation) =>
    newList(evaluation, flatten(list, 1n, evaluation)),
  ),
  method("flatten", "list<dyn>, int -> list<dyn>", ([list, depth], evaluation) =>
    newList(evaluation, flatten(list, depth, evaluation)),
  ),
  method("reverse", "list<A> -> list<A>", ([list], evaluation) =>
    newList(evaluation, [...list].reverse()),
  ),
  method("distinct", "list<A> -> list<A>", ([list], evaluation) => distinct(list, evaluation)),
  ...COMPARABLE.map(
    (type): Overload =>
      method("sort", `list<${type}> -> list<${type}>`, ([list], evaluation) =>
        sortedBy([...list], [...list], evaluation),
      ),
  ),
  fn("lists.range", "int -> list<int>", ([count], evaluation) => range(count, evaluation)),
];
