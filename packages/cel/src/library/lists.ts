/** Kubernetes' list functions: isSorted, sum, min, max, indexOf and lastIndexOf. */
import { compare, equal, isNumeric } from "../equal.ts";
import { EvaluationError } from "../errors.ts";
import type { Evaluation } from "../evaluation.ts";
import { type Library, method, type Overload } from "../functions.ts";
import { Duration, type ListValue, Uint, type Value } from "../values.ts";
import { COMPARABLE } from "./list-extension.ts";
import { int, uint } from "./operators.ts";

const SUMMABLE: Record<string, Value> = {
  int: 0n,
  uint: new Uint(0n),
  double: 0,
  duration: new Duration(0n),
};

function add(a: Value, b: Value): Value {
  if (typeof a === "bigint" && typeof b === "bigint") return int(a + b);
  if (typeof a === "number" && typeof b === "number") return a + b;
  if (a instanceof Uint && b instanceof Uint) return uint(a.value + b.value);
  if (a instanceof Duration && b instanceof Duration) return new Duration(a.nanos + b.nanos);
  throw new EvaluationError("no such overload");
}

/**
 * Adds all elements. The sum of an empty list is `zero`, which is the int 0 if the element type is
 * unknown.
 */
function sum(list: ListValue, zero: Value): Value {
  let total: Value | undefined;
  for (const item of list) total = total === undefined ? item : add(total, item);
  if (total === undefined) return zero;
  return isNumeric(total) || total instanceof Duration ? total : add(total, zero);
}

function order(a: Value, b: Value): number {
  const result = compare(a, b);
  if (result === undefined) throw new EvaluationError("no such overload");
  return result;
}

function extreme(list: ListValue, name: string, better: (order: number) => boolean): Value {
  let best: Value | undefined;
  for (const item of list) if (best === undefined || better(order(item, best))) best = item;
  if (best === undefined) throw new EvaluationError(`${name} called on empty list`);
  return best;
}

function isSorted(list: ListValue): boolean {
  for (let index = 1; index < list.size; index++) {
    if (order(list.at(index - 1), list.at(index)) > 0) return false;
  }
  return true;
}

const all: Library = [
  ...Object.entries(SUMMABLE).map(
    ([type, zero]): Overload =>
      method("sum", `list<${type}> -> ${type}`, ([list]) => sum(list, zero)),
  ),
  ...COMPARABLE.flatMap((type): Overload[] => [
    method("min", `list<${type}> -> ${type}`, ([list]) =>
      extreme(list, "min", (result) => result < 0),
    ),
    method("max", `list<${type}> -> ${type}`, ([list]) =>
      extreme(list, "max", (result) => result > 0),
    ),
    method("isSorted", `list<${type}> -> bool`, ([list]) => isSorted(list)),
  ]),
  method("indexOf", "list<A>, A -> int", ([list, value], evaluation) =>
    BigInt([...list].findIndex((item) => equal(item, value, evaluation))),
  ),
  method("lastIndexOf", "list<A>, A -> int", ([list, value], evaluation) =>
    BigInt([...list].findLastIndex((item) => equal(item, value, evaluation))),
  ),
];

/** Each of these functions reads its whole list, so all of them charge for its length. */
export const LISTS: Library = all.map((overload) => ({
  ...overload,
  run(args: unknown[], evaluation: Evaluation) {
    evaluation.charge((args[0] as ListValue).size);
    return overload.run(args, evaluation);
  },
}));
