import { RegexBudget } from "@flotilla/api/custom/regex.ts";
import { type Budget, CostError } from "@flotilla/cel";

/**
 * Maximum number of steps in matching regular expressions. It is lower than in validation, because
 * a match can't be interrupted, and admission can't move to the validation thread: its expressions
 * may call the authorizer.
 */
const MAX_REGEX_STEPS = 3_000_000;

/** Returns a budget for expressions that are evaluated during admission. */
export function createBudget(maxCost: number): Budget {
  return { left: maxCost, regex: new RegexBudget(MAX_REGEX_STEPS) };
}

/**
 * Returns whether `failurePolicy: Ignore` applies to an error. Unlike in upstream, it doesn't apply
 * to exceeded limits. Flotilla has more of them, and its costs only approximate upstream's, so
 * upstream might evaluate the same expression and deny the request.
 */
export const isIgnorable = (error: unknown): boolean =>
  !(error instanceof CostError || (error instanceof Error && error.cause instanceof CostError));
