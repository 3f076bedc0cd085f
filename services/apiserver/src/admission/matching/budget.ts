import { RegexBudget } from "@flotilla/api/custom/regex.ts";
import type { Budget } from "@flotilla/cel";

/**
 * Lower than in validation, because a match can't be interrupted, and admission can't move to the
 * validation thread: its expressions may call the authorizer.
 */
const MAX_REGEX_STEPS = 3_000_000;

/** Returns a budget for expressions that are evaluated during admission. */
export function createBudget(maxCost: number): Budget {
  return { left: maxCost, regex: new RegexBudget(MAX_REGEX_STEPS) };
}
