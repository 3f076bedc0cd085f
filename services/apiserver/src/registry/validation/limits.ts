import {
  type ResourceDefinition,
  tooLarge,
  type ValidationContext,
  validateWrite,
  type Write,
} from "@flotilla/api";
import { RegexBudget, RegexBudgetError, withRegexBudget } from "@flotilla/api/custom/regex.ts";

/**
 * Validates an object with a limit on its regular expressions: schema patterns and the regular
 * expressions in CEL, compiled and matched.
 * @throws ApiError Invalid; or RequestEntityTooLarge if the limit is exceeded, regardless of the
 *   validation's result
 */
export function validateWithinLimits(
  def: ResourceDefinition,
  write: Write,
  context: ValidationContext,
): void {
  const budget = new RegexBudget();
  try {
    withRegexBudget(budget, () => validateWrite(def, write, context));
  } catch (error) {
    if (!budget.isExceeded) throw error;
  }
  if (budget.isExceeded) throw tooLarge(new RegexBudgetError().message);
}
