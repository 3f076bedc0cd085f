/**
 * Estimates loops: the cost of one iteration, multiplied by the number of iterations. cel-go turns
 * each macro into a loop with an accumulator, and the cost of an iteration follows from that loop:
 * - `all` reads the accumulator in its condition and again in its step (`@not_strictly_false(acc)`,
 *   `acc && p`).
 * - `map` creates a list with one element and appends it (`acc + [t]`).
 * - `list.sortBy(x, key)` binds the list to a name, maps it to its keys and sorts by them.
 */
import type { Comprehension, Macro } from "../ast.ts";
import type { CelType } from "../types.ts";
import { type Estimate, type Estimator, getVariableSize, type Local } from "./estimate.ts";
import { comparesAll } from "./functions.ts";
import { ONE, plus, times, upTo } from "./size.ts";

interface Shape {
  /** The cost of the accumulator's initial value: a literal, a new list or a new map. */
  start: number;
  /** The cost of the condition and the step, without the expressions inside of them. */
  iteration: number;
  /** The cost of reading the result. */
  result: number;
  makes: "bool" | "list" | "map";
}

/** The cost of an empty list, as in cel.bind, and of reading the name twice. */
const BIND_COST = 12;
const LIST: Shape = { start: 10, iteration: 12, result: 1, makes: "list" };
const SHAPES: Record<Macro, Shape> = {
  all: { start: 0, iteration: 3, result: 1, makes: "bool" },
  exists: { start: 0, iteration: 4, result: 1, makes: "bool" },
  existsOne: { start: 0, iteration: 2, result: 2, makes: "bool" },
  map: LIST,
  transformList: LIST,
  filter: LIST,
  sortBy: LIST,
  transformMap: { start: 30, iteration: 3, result: 1, makes: "map" },
  transformMapEntry: { start: 30, iteration: 2, result: 1, makes: "map" },
};

export function estimateLoop(estimator: Estimator, node: Comprehension): Estimate {
  const range = estimator.estimate(node.range);
  const variables = bindLoopVariables(estimator, node, range);

  return estimator.within(variables, () => {
    const test = node.test ? estimator.estimate(node.test).cost : 0;
    const body = estimator.estimate(node.body);
    const { start, iteration, result, makes } = SHAPES[node.macro];

    // filter appends its variable, and reading the variable costs 1 more.
    const perIteration = plus(
      plus(test, body.cost),
      node.macro === "filter" ? iteration + 1 : iteration,
    );
    const cost = plus(plus(range.cost, start + result), times(range.size.max, perIteration));

    if (makes === "bool") return estimator.newValue(node, cost, ONE);
    if (node.macro === "sortBy") {
      const sorting = comparesAll(range, body.type);
      return estimator.newValue(node, plus(plus(cost, BIND_COST), sorting.cost), sorting.size);
    }

    const item = node.macro === "filter" ? getVariableSize(variables[node.first]!) : body.size;
    return estimator.newValue(
      node,
      cost,
      range.size,
      makes === "list" ? { key: ONE, value: upTo(item.max) } : undefined,
    );
  });
}

function bindLoopVariables(
  estimator: Estimator,
  { first, second }: Comprehension,
  range: Estimate,
): Record<string, Local> {
  const isList = range.type.kind === "list";
  if (second === undefined) {
    return { [first]: isList ? element(estimator, range) : key(estimator, range) };
  }
  return { [first]: isList ? index() : key(estimator, range), [second]: element(estimator, range) };
}

const index = (): Local => ({
  declared: null,
  type: { kind: "simple", name: "int" },
  size: ONE,
  entries: undefined,
});

/**
 * Returns the variable for a list's element or a map's value. If the expression has created the
 * list itself, the element has no path. As upstream, we then use the root's declaration, because
 * servers must accept and refuse the same expressions.
 */
function element(estimator: Estimator, { declared, entries, type }: Estimate): Local {
  const of = declared
    ? declared.kind === "list"
      ? declared.element
      : declared.kind === "map"
        ? declared.value
        : null
    : undefined;
  return local(declared ? of : estimator.checked.root, inside(type, "value"), entries?.value);
}

function key(estimator: Estimator, { declared, entries, type }: Estimate): Local {
  const of = declared ? (declared.kind === "map" ? declared.key : null) : undefined;
  return local(declared ? of : estimator.checked.root, inside(type, "key"), entries?.key);
}

const inside = (type: CelType, part: "key" | "value"): CelType =>
  type.kind === "list"
    ? type.element
    : type.kind === "map"
      ? type[part]
      : { kind: "simple", name: "dyn" };

const local = (
  declared: CelType | null | undefined,
  type: CelType,
  size: Local["size"],
): Local => ({
  declared,
  type,
  size,
  entries: undefined,
});
