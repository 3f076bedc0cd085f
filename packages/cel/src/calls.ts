/**
 * Compiles calls of functions, methods and operators. The known types narrow down the overloads,
 * and the values decide about the rest at run time.
 */
import { assert, zip } from "@flotilla/base";
import type { Node } from "./ast.ts";
import type { Compiled, Compiler } from "./compiler.ts";
import { equal } from "./equal.ts";
import { EvaluationError } from "./errors.ts";
import type { Evaluation } from "./evaluation.ts";
import { accepts, type Overload } from "./functions.ts";
import { checkLiterals } from "./literal-checks.ts";
import {
  assignable,
  type Bindings,
  BOOL,
  type CelType,
  DYN,
  isDyn,
  NULL,
  substitute,
  typeText,
} from "./types.ts";
import { getTypeName, Optional, type Value } from "./values.ts";

export type Call = Extract<Node, { kind: "call" }>;

/** Whether a call is written as `f(x)` or as `x.f()`. */
type CallStyle = "function" | "method";

export function compileCall(compiler: Compiler, node: Call): Compiled {
  const { target } = node;
  if (target) {
    const qualified = compiler.qualifiedName(target);
    const name = `${qualified}.${node.name}`;
    if (qualified !== undefined && compiler.functions.has(name)) {
      return resolved(compiler, node, name, node.args, "function");
    }
    return resolved(compiler, node, node.name, [target, ...node.args], "method");
  }
  if (node.name === "_==_" || node.name === "_!=_") return equality(compiler, node);
  return resolved(compiler, node, node.name, node.args, "function");
}

function equality(compiler: Compiler, node: Call): Compiled {
  const [left, right] = node.args.map((arg) => compiler.compile(arg)) as [Compiled, Compiled];
  const variable: CelType = { kind: "param", name: "A" };
  const bindings: Bindings = new Map();
  if (!assignable(variable, left.type, bindings) || !assignable(variable, right.type, bindings)) {
    return mismatch(compiler, node, node.name, [left, right], "function");
  }
  const expected = node.name === "_==_";
  return {
    type: BOOL,
    run: (evaluation) =>
      equal(left.run(evaluation), right.run(evaluation), evaluation) === expected,
  };
}

function resolved(
  compiler: Compiler,
  node: Call,
  name: string,
  argNodes: readonly Node[],
  style: CallStyle,
): Compiled {
  const member = style === "method";
  const overloads = compiler.functions.get(name)?.filter((overload) => overload.member === member);
  if (!overloads) {
    for (const arg of argNodes) compiler.compile(arg);
    return compiler.issue(node.at, `undeclared reference to '${name}' (in container '')`);
  }

  // The list of arguments for format() may contain different types.
  const args = argNodes.map((arg) =>
    name === "format" ? compiler.compileMixed(arg) : compiler.compile(arg),
  );

  const matching: { overload: Overload; result: CelType }[] = [];
  for (const overload of overloads) {
    if (overload.parameters.length !== args.length) continue;
    const bindings: Bindings = new Map();
    const fits = zip(overload.parameters, args).every(([parameter, { type }]) =>
      assignable(parameter, type, bindings),
    );
    if (fits) matching.push({ overload, result: substitute(overload.result, bindings) });
  }

  const [first] = matching;
  if (!first) return mismatch(compiler, node, name, args, style);

  checkLiterals(compiler, name, node.at, argNodes);
  const namespaced = !member && node.target !== undefined;
  const candidates = matching.map(({ overload }) => overload);
  compiler.calls.set(node, { name, overloads: candidates, namespaced });

  const same = matching.every(({ result }) => typeText(result) === typeText(first.result));
  const certain =
    matching.length === 1 &&
    zip(args, first.overload.parameters).every(([{ type }, parameter]) =>
      isCertain(type, parameter),
    );
  const runs = args.map(({ run }) => run);
  const type = same ? first.result : DYN;
  if (name === "or" || name === "orValue") return { type, run: alternative(name, runs) };

  const counted = readsArguments(name) ? runs.map(countingWork) : runs;
  const run = certain ? direct(first.overload, counted) : dispatched(name, candidates, counted);
  compiler.conversions.add(node, name, argNodes, run);
  return { type, run };
}

/**
 * Tells whether the argument's type is known for certain. The checker accepts dyn and null for many
 * types, so in these cases the overload is chosen at run time.
 */
function isCertain(given: CelType, expected: CelType): boolean {
  return (
    isDyn(expected) ||
    expected.kind === "param" ||
    (!isDyn(given) && given !== NULL && !("nullable" in given))
  );
}

type Runs = readonly ((evaluation: Evaluation) => Value)[];

/** These functions take constant time, or count their work themselves, as operators do. */
const NOT_READING = new Set([
  "dyn",
  "type",
  "size",
  "startsWith",
  "endsWith",
  "optional.of",
  "optional.ofNonZeroValue",
]);
const readsArguments = (name: string): boolean => /^[a-z]/.test(name) && !NOT_READING.has(name);

const countingWork =
  (run: Runs[number]): Runs[number] =>
  (evaluation) => {
    const value = run(evaluation);
    if (typeof value === "string" || value instanceof Uint8Array) evaluation.work(value.length);
    return value;
  };

/**
 * Compiles a call of `or` or `orValue`. Both evaluate their argument only if the optional is empty.
 * A receiver that isn't an optional is returned as it is.
 */
function alternative(name: "or" | "orValue", [receiver, otherwise]: Runs) {
  assert(receiver && otherwise, `${name} needs a receiver and an argument`);
  return (evaluation: Evaluation): Value => {
    evaluation.charge(1);
    const first = receiver(evaluation);
    if (!(first instanceof Optional)) return first;
    if (first.value === undefined) return otherwise(evaluation);
    return name === "or" ? first : first.value;
  };
}

function direct({ run }: Overload, runs: Runs) {
  return (evaluation: Evaluation): Value => {
    evaluation.charge(1);
    return run(
      runs.map((arg) => arg(evaluation)),
      evaluation,
    );
  };
}

function dispatched(name: string, overloads: readonly Overload[], runs: Runs) {
  return (evaluation: Evaluation): Value => {
    evaluation.charge(1);
    const args = runs.map((arg) => arg(evaluation));
    const found = overloads.find(({ parameters }) =>
      parameters.every((parameter, index) => accepts(parameter, args[index]!)),
    );
    if (!found) throw noOverload(name, args);
    return found.run(args, evaluation);
  };
}

/** cel-go's errors about these functions and about operators don't name the arguments. */
const BUILT_IN = new Set(["contains", "startsWith", "endsWith", "matches"]);

function noOverload(name: string, args: readonly Value[]): EvaluationError {
  if (BUILT_IN.has(name) || !/^[a-z]/.test(name)) return new EvaluationError("no such overload");
  return new EvaluationError(
    `no such overload: ${name}${name === "size" ? "" : `(${args.map(getTypeName).join(", ")})`}`,
  );
}

function mismatch(
  compiler: Compiler,
  node: Call,
  name: string,
  args: readonly Compiled[],
  style: CallStyle,
): Compiled {
  const types = args.map(({ type }) => typeText(type));
  const applied =
    style === "method" ? `${types[0]}.(${types.slice(1).join(", ")})` : `(${types.join(", ")})`;
  return compiler.issue(
    node.at,
    `found no matching overload for '${name}' applied to '${applied}'`,
  );
}
