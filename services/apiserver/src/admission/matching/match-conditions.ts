import { EvaluationError } from "@flotilla/cel";
import { type Compiled, compileWebhookCondition } from "@flotilla/kube-cel";
import { aggregate } from "../../request/errors.ts";
import { createBudget, isIgnorable } from "./budget.ts";

export interface MatchCondition {
  name?: string;
  expression?: string;
}

export type Verdict = "match" | "no match" | { error: string; ignorable: boolean };

/**
 * Maximum cost of all conditions of one webhook or policy together (upstream's
 * RuntimeCELCostBudgetMatchConditions).
 */
const MAX_CONDITIONS_COST = 2_500_000;

/**
 * The match conditions of a webhook or policy (KEP-3716). They are compiled when they are first
 * needed.
 */
export class MatchConditions {
  private readonly conditions: readonly MatchCondition[];
  private readonly compile: (expression: string) => Compiled;
  private programs: Compiled[] | undefined;

  constructor(conditions: readonly MatchCondition[], compile = compileWebhookCondition) {
    this.conditions = conditions;
    this.compile = compile;
  }

  get empty(): boolean {
    return this.conditions.length === 0;
  }

  /**
   * Evaluates the conditions, and returns "match" if all are true. A single false one means "no
   * match", even if others fail with an error.
   */
  check(bindings: () => Record<string, unknown>): Verdict {
    if (this.empty) return "match";
    this.programs ??= this.conditions.map(({ expression = "" }) => this.compile(expression));
    const values = bindings();
    const budget = createBudget(MAX_CONDITIONS_COST);
    const errors: string[] = [];
    let ignorable = true;
    for (const compiled of this.programs) {
      try {
        if ("error" in compiled) throw new EvaluationError(compiled.error);
        if (compiled.program.evaluate(values, { budget }) === false) return "no match";
      } catch (error) {
        errors.push(describe(compiled, error as Error));
        ignorable &&= isIgnorable(error);
      }
    }
    return errors.length > 0 ? { error: aggregate(errors), ignorable } : "match";
  }
}

const describe = ({ expression }: Compiled, error: Error): string =>
  `expression '${expression}' resulted in error: ${error.message}`;
