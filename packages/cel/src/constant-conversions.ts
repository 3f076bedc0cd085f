/**
 * Kubernetes folds constant conversions before an expression first runs, so it rejects `int('x')`
 * even in an unreachable branch.
 */
import type { Node } from "./ast.ts";
import { EvaluationError } from "./errors.ts";
import { Evaluation } from "./evaluation.ts";
import { CONVERSIONS } from "./library/conversions.ts";

type Run = (evaluation: Evaluation) => unknown;

const NAMES = new Set(CONVERSIONS.map(({ name }) => name));

export class ConstantConversions {
  /**
   * The functions that run the conversions, by node. If conversions are nested, only the outermost
   * has an entry, because it runs the others.
   */
  private readonly runs = new Map<Node, Run>();

  /**
   * Remembers a call of the function `name` if it converts a constant. The calls in its arguments
   * must have been added before.
   */
  add(call: Node, name: string, [argument]: readonly Node[], run: Run): void {
    if (argument && NAMES.has(name) && (argument.kind === "const" || this.runs.delete(argument))) {
      this.runs.set(call, run);
    }
  }

  /** Returns the error of the first conversion that fails. */
  problem(): string | undefined {
    try {
      for (const run of this.runs.values()) run(new Evaluation([], Infinity));
      return undefined;
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      return error.message;
    }
  }
}
