/**
 * Compiles expressions into programs: `compile("self.replicas <= 5", { variables: { self: DYN }
 * }).evaluate({ self })`.
 */

import { spendTime } from "@flotilla/api/custom/time-slice.ts";
import type { Node } from "./ast.ts";
import { Compiler, type MessageTypes, type Run, type Variable } from "./compiler.ts";
import { estimateCost } from "./cost/estimate.ts";
import { CompileError, WorkLimitError } from "./errors.ts";
import { type Budget, Evaluation, MAX_CALL_COST } from "./evaluation.ts";
import type { Library, Overload } from "./functions.ts";
import { fromJson } from "./json.ts";
import { KUBERNETES } from "./library/index.ts";
import { parse } from "./parser.ts";
import type { CelType } from "./types.ts";
import type { Value } from "./values.ts";

export interface CompileOptions {
  /**
   * The variables that the expression may use, with their types. DYN stands for an unknown type.
   */
  variables: Readonly<Record<string, CelType>>;
  /** Functions in addition to the functions that every Kubernetes API server has. */
  libraries?: readonly Library[];
  /** The types that `Name{field: value}` can create (default: none). */
  messages?: MessageTypes;
  /**
   * Whether the elements of a literal may have different types (default false, as in Kubernetes).
   */
  heterogeneous?: boolean;
  /** Whether cel.bind exists (default false). Kubernetes has it only in selectors for devices. */
  binds?: boolean;
}

export interface EvaluateOptions {
  /** The most that this call may cost (default MAX_CALL_COST). */
  maxCost?: number;
  /** A budget that is shared with other calls. The cost of this call is subtracted from it. */
  budget?: Budget;
}

export interface Program {
  readonly expression: string;
  /** The type of the result, or DYN if it is only known at run time. */
  readonly type: CelType;
  /** The variables that the expression uses. */
  readonly variables: ReadonlySet<string>;
  /**
   * The error from converting a constant, such as `int('x')`. Kubernetes rejects such an
   * expression.
   */
  readonly constantProblem: string | undefined;
  /**
   * Evaluates the program. Bindings are plain JSON or Values, and have the declared types. A
   * missing binding causes an error only if it is used.
   * @throws EvaluationError, CostError
   */
  evaluate(bindings: Readonly<Record<string, unknown>>, options?: EvaluateOptions): Value;
}

/**
 * Parses and type-checks a CEL expression, and returns the program that evaluates it.
 * @throws CompileError that lists all errors
 */
export function compile(expression: string, options: CompileOptions): Program {
  return check(expression, options).program;
}

/**
 * Compiles an expression and estimates the most that a run can cost (cost/estimate.ts). Values
 * without a declaration of their own use the declaration of the variable named `root`.
 * @throws CompileError
 */
export function compileWithCost(
  expression: string,
  options: CompileOptions,
  root: string,
): { program: Program; cost: number } {
  const { program, node, compiler } = check(expression, options);
  const { types, calls, names } = compiler;
  const { variables } = options;
  return {
    program,
    cost: estimateCost(node, { types, calls, names, variables, root: variables[root] }),
  };
}

const CHAR_MICROSECONDS = 2;

function check(
  expression: string,
  options: CompileOptions,
): { program: Program; node: Node; compiler: Compiler } {
  spendTime(expression.length * CHAR_MICROSECONDS);
  const node = parse(expression, options.binds);

  const variables = new Map<string, Variable>(
    Object.entries(options.variables).map(([name, type], slot) => [name, { slot, type }]),
  );
  const compiler = new Compiler(indexFunctions(options.libraries ?? []), variables, {
    homogeneous: !options.heterogeneous,
    messages: options.messages,
  });
  const { type, run } = compiler.compile(node);
  if (compiler.issues.length > 0) {
    throw new CompileError(
      expression,
      [...compiler.issues].sort((a, b) => a.at - b.at),
    );
  }
  return { node, compiler, program: createProgram(expression, type, run, variables, compiler) };
}

function createProgram(
  expression: string,
  type: CelType,
  run: Run,
  variables: ReadonlyMap<string, Variable>,
  { slots: slotCount, referencedVariables, conversions }: Compiler,
): Program {
  return {
    expression,
    type,
    variables: referencedVariables,
    constantProblem: conversions.problem(),
    evaluate(bindings, { maxCost = MAX_CALL_COST, budget } = {}) {
      const slots = new Array<Value | undefined>(slotCount);
      for (const [name, variable] of variables) {
        if (bindings[name] !== undefined) {
          slots[variable.slot] = fromJson(bindings[name], variable.type);
        }
      }

      const evaluation = new Evaluation(
        slots,
        budget ? Math.min(maxCost, budget.left) : maxCost,
        budget,
      );

      try {
        return run(evaluation);
      } catch (error) {
        // The expression's own depth is limited, but deeply nested data can still exhaust the
        // stack.
        if (error instanceof RangeError) {
          throw new WorkLimitError("a value is too large or too deep", { cause: error });
        }
        throw error;
      } finally {
        if (budget) budget.left -= evaluation.spent;
      }
    },
  };
}

let standard: ReadonlyMap<string, readonly Overload[]> | undefined;

/**
 * The functions of each combination of libraries. Collecting them takes longer than compiling a
 * short expression.
 */
const extended: {
  libraries: readonly Library[];
  functions: ReadonlyMap<string, readonly Overload[]>;
}[] = [];
const MAX_EXTENDED = 16;

function indexFunctions(libraries: readonly Library[]): ReadonlyMap<string, readonly Overload[]> {
  standard ??= byName(KUBERNETES);
  if (libraries.length === 0) return standard;
  const known = extended.find(
    (each) =>
      each.libraries.length === libraries.length &&
      each.libraries.every((one, at) => one === libraries[at]),
  );
  if (known) return known.functions;
  const functions = byName([...KUBERNETES, ...libraries]);
  if (extended.length < MAX_EXTENDED) extended.push({ libraries: [...libraries], functions });
  return functions;
}

function byName(libraries: readonly Library[]): ReadonlyMap<string, readonly Overload[]> {
  const functions = new Map<string, Overload[]>();
  for (const overload of libraries.flat()) {
    const known = functions.get(overload.name);
    if (known) {
      known.push(overload);
    } else {
      functions.set(overload.name, [overload]);
    }
  }
  return functions;
}
