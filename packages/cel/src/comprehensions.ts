/**
 * Compiles all, exists, exists_one, map, filter, sortBy and the transforms with two variables into
 * loops. Every iteration adds to the cost.
 */
import type { Comprehension, Macro } from "./ast.ts";
import type { Compiled, Compiler, Run } from "./compiler.ts";
import { EvaluationError } from "./errors.ts";
import type { Evaluation } from "./evaluation.ts";
import { COMPARABLE, sortedBy } from "./library/list-extension.ts";
import { logical } from "./logical.ts";
import {
  assignable,
  BOOL,
  type CelType,
  createListType,
  createMapType,
  DYN,
  INT,
  isDyn,
  typeText,
} from "./types.ts";
import { ArrayList, EntryMap, getTypeName, ListValue, MapValue, type Value } from "./values.ts";

/** A loop that is ready to run. */
interface Loop {
  /**
   * The values of the two variables in each iteration. With one variable, only the first value is
   * used.
   */
  iterations: readonly (readonly [Value, Value])[];
  bind(iteration: readonly [Value, Value]): void;
  test: Run | undefined;
  body: Run;
  evaluation: Evaluation;
}

/**
 * The cost of appending an element. cel-go creates a list with one element and adds it to the
 * result (cost/loops.ts).
 */
const APPEND_COST = 12;

const RESULTS: Record<Macro, (loop: Loop, twoVariables: boolean) => Value> = {
  all: (loop) => evaluateQuantifier(loop, "all"),
  exists: (loop) => evaluateQuantifier(loop, "exists"),
  existsOne(loop) {
    let count = 0;
    each(loop, 1, (value) => {
      if (!boolean(value)) return;
      loop.evaluation.charge(1);
      count++;
    });
    return count === 1;
  },
  filter(loop) {
    const kept: Value[] = [];
    each(loop, 1, (value, item) => {
      if (!boolean(value)) return;
      loop.evaluation.charge(APPEND_COST);
      kept.push(item);
    });
    return new ArrayList(kept);
  },
  map: (loop) => new ArrayList(collectResults(loop)),
  transformList: (loop) => new ArrayList(collectResults(loop)),
  sortBy: (loop) =>
    sortedBy(
      loop.iterations.map(([item]) => item),
      collectResults(loop),
      loop.evaluation,
    ),
  transformMap(loop) {
    const map = new EntryMap();
    each(loop, 3, (value, key) => map.add(key, value));
    return map;
  },
  transformMapEntry(loop) {
    const map = new EntryMap();
    each(loop, 2, (value) => {
      if (!(value instanceof MapValue)) throw new EvaluationError("no such overload");
      for (const [key, item] of value.pairs()) map.add(key, item);
    });
    return map;
  },
};

function collectResults(loop: Loop): Value[] {
  const results: Value[] = [];
  each(loop, APPEND_COST, (value) => results.push(value));
  return results;
}

function evaluateQuantifier(
  { iterations, bind, body, evaluation }: Loop,
  macro: "all" | "exists",
): Value {
  // The first true result decides `exists`, and the first false one decides `all`.
  const shortCircuit = macro === "exists";
  return logical(
    iterations,
    (iteration) => {
      evaluation.charge(shortCircuit ? 4 : 3);
      bind(iteration);
      return body(evaluation);
    },
    shortCircuit,
  );
}

function each(
  { iterations, bind, test, body, evaluation }: Loop,
  cost: number,
  take: (value: Value, first: Value) => void,
): void {
  for (const iteration of iterations) {
    evaluation.charge(cost);
    bind(iteration);
    if (test === undefined || boolean(test(evaluation))) take(body(evaluation), iteration[0]);
  }
}

function boolean(value: Value): boolean {
  if (typeof value !== "boolean") throw new EvaluationError("no such overload");
  return value;
}

export function compileComprehension(compiler: Compiler, node: Comprehension): Compiled {
  const range = compiler.compile(node.range);
  const types = elementTypes(range.type, node.second !== undefined);
  if (!types) {
    const problem = `expression of type '${typeText(range.type)}' cannot be range of a comprehension (must be list, map, or dynamic)`;
    return compiler.issue(node.range.at, problem);
  }

  const names =
    node.second === undefined
      ? { [node.first]: types[0] }
      : { [node.first]: types[0], [node.second]: types[1] };

  return compiler.within(names, (firstSlot) => {
    const test = node.test && compiler.compile(node.test);
    const body = compiler.compile(node.body);

    if (node.test && test && !assignable(BOOL, test.type, new Map())) {
      return wrongBody(compiler, node.test.at, test);
    }
    if (NEEDS_BOOL.has(node.macro) && !assignable(BOOL, body.type, new Map())) {
      return wrongBody(compiler, node.body.at, body);
    }
    if (node.macro === "sortBy" && !isSortable(range.type, body.type)) {
      const applied = `${typeText(range.type)}.(list(${typeText(body.type)}))`;
      return compiler.issue(
        node.at,
        `found no matching overload for '@sortByAssociatedKeys' applied to '${applied}'`,
      );
    }

    const two = node.second !== undefined;
    const finish = RESULTS[node.macro];
    return {
      type: resultType(node.macro, types, body.type),
      run(evaluation) {
        const iterations = listIterations(range.run(evaluation), two);
        const bind = (iteration: readonly [Value, Value]): void => {
          evaluation.slots[firstSlot] = iteration[0];
          if (two) evaluation.slots[firstSlot + 1] = iteration[1];
        };
        evaluation.charge(1 + Math.ceil(iterations.length / 10));
        return finish({ iterations, bind, test: test?.run, body: body.run, evaluation }, two);
      },
    };
  });
}

const NEEDS_BOOL = new Set<Macro>(["all", "exists", "existsOne", "filter"]);

const SORT_KEYS = new Set(COMPARABLE);
const isSortable = (range: CelType, key: CelType): boolean =>
  (range.kind === "list" || isDyn(range)) &&
  key.kind === "simple" &&
  (isDyn(key) || SORT_KEYS.has(key.name));

function wrongBody(compiler: Compiler, at: number, { type }: Compiled): Compiled {
  return compiler.issue(at, `expected type 'bool' but found '${typeText(type)}'`);
}

function elementTypes(type: CelType, two: boolean): [CelType, CelType] | undefined {
  if (isDyn(type)) return [DYN, DYN];
  if (type.kind === "list") return two ? [INT, type.element] : [type.element, type.element];
  if (type.kind === "map") return [type.key, type.value];
  return undefined;
}

function resultType(macro: Macro, [first]: [CelType, CelType], body: CelType): CelType {
  if (macro === "sortBy" && isDyn(first) && isDyn(body)) return DYN;
  if (macro === "filter" || macro === "sortBy") return createListType(first);
  if (macro === "map" || macro === "transformList") return createListType(body);
  if (macro === "transformMap") return createMapType(first, body);
  if (macro === "transformMapEntry") return isDyn(body) ? createMapType(DYN, DYN) : body;
  return BOOL;
}

function listIterations(range: Value, two: boolean): (readonly [Value, Value])[] {
  if (range instanceof ListValue) {
    return Array.from(range, (value, index) => (two ? [BigInt(index), value] : [value, value]));
  }
  if (range instanceof MapValue) return range.pairs();
  const type =
    range === null ? "Null" : getTypeName(range).replace(/^./, (first) => first.toUpperCase());
  throw new EvaluationError(`got 'types.${type}', expected iterable type`);
}
