/** Recognizes macros, which look like method calls: comprehensions, cel.bind and optMap. */
import { hasAtLeast, hasLength, type Tuple } from "@flotilla/base";
import type { Macro, Node } from "./ast.ts";
import type { Issue } from "./errors.ts";

interface Shape {
  macro: Macro;
  /** The number of iteration variables. `filtered` tells whether a filter comes before the body. */
  variables: 1 | 2;
  filtered: boolean;
}

/** The comprehensions, by name and number of arguments. */
const SHAPES: Record<string, Shape> = {
  "all/2": { macro: "all", variables: 1, filtered: false },
  "exists/2": { macro: "exists", variables: 1, filtered: false },
  "exists_one/2": { macro: "existsOne", variables: 1, filtered: false },
  "map/2": { macro: "map", variables: 1, filtered: false },
  "map/3": { macro: "map", variables: 1, filtered: true },
  "filter/2": { macro: "filter", variables: 1, filtered: false },
  "sortBy/2": { macro: "sortBy", variables: 1, filtered: false },
  "all/3": { macro: "all", variables: 2, filtered: false },
  "exists/3": { macro: "exists", variables: 2, filtered: false },
  "existsOne/3": { macro: "existsOne", variables: 2, filtered: false },
  "exists_one/3": { macro: "existsOne", variables: 2, filtered: false },
  "transformList/3": { macro: "transformList", variables: 2, filtered: false },
  "transformList/4": { macro: "transformList", variables: 2, filtered: true },
  "transformMap/3": { macro: "transformMap", variables: 2, filtered: false },
  "transformMap/4": { macro: "transformMap", variables: 2, filtered: true },
  "transformMapEntry/3": { macro: "transformMapEntry", variables: 2, filtered: false },
  "transformMapEntry/4": { macro: "transformMapEntry", variables: 2, filtered: true },
};

/** Returns the error about a macro that is used wrongly. */
const misused = ({ at }: Node, message: string): Issue => ({ at, message });

/**
 * Returns the macro's node, undefined if the call is an ordinary method, or an error if the macro
 * is used wrongly.
 * @param binds whether cel.bind is a macro
 */
export function memberMacro(
  target: Node,
  name: string,
  args: readonly Node[],
  at: number,
  binds: boolean,
): Node | Issue | undefined {
  if (
    binds &&
    target.kind === "ident" &&
    target.name === "cel" &&
    name === "bind" &&
    hasLength(args, 3)
  ) {
    return bind(args, at);
  }

  if ((name === "optMap" || name === "optFlatMap") && hasLength(args, 2)) {
    const [variable, body] = args;
    if (variable.kind !== "ident") {
      return misused(variable, `${name}() variable name must be a simple identifier`);
    }
    return { kind: "optMap", at, target, name: variable.name, body, flat: name === "optFlatMap" };
  }

  const shape = SHAPES[`${name}/${args.length}`];
  if (!shape || !hasAtLeast(args, 2)) return undefined;

  const [first, second] = args;
  if (first.kind !== "ident") return misused(first, "argument must be a simple name");
  if (shape.variables === 2 && second.kind !== "ident") {
    return misused(second, "argument must be a simple name");
  }
  if (shape.variables === 2 && second.kind === "ident" && second.name === first.name) {
    return misused(second, `duplicate variable name: ${first.name}`);
  }
  if (first.name === "__result__") {
    return misused(first, "iteration variable overwrites accumulator variable");
  }

  return {
    kind: "comprehension",
    at,
    macro: shape.macro,
    range: target,
    first: first.name,
    second: shape.variables === 2 ? (second as { name: string }).name : undefined,
    test: shape.filtered ? args.at(-2) : undefined,
    body: args.at(-1)!,
  };
}

function bind([variable, value, body]: Tuple<Node, 3>, at: number): Node | Issue {
  if (variable.kind !== "ident") {
    return misused(variable, "cel.bind() variable names must be simple identifiers");
  }
  return { kind: "bind", at, name: variable.name, value, body };
}
