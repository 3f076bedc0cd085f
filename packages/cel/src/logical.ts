import { CostError, EvaluationError } from "./errors.ts";
import type { Value } from "./values.ts";

/**
 * Evaluates `||` (`shortCircuit` is true) or `&&` (`shortCircuit` is false) over any number of
 * terms. A term with the value `shortCircuit` determines the result, even if earlier terms have
 * failed. If there is none, the first error is thrown.
 */
export function logical<T>(
  terms: readonly T[],
  evaluate: (term: T) => Value,
  shortCircuit: boolean,
): boolean {
  let failure: unknown;
  for (const term of terms) {
    try {
      const value = evaluate(term);
      if (value === shortCircuit) return shortCircuit;
      if (typeof value !== "boolean") failure ??= new EvaluationError("no such overload");
    } catch (error) {
      if (error instanceof CostError || !(error instanceof EvaluationError)) throw error;
      failure ??= error;
    }
  }
  if (failure !== undefined) throw failure;
  return !shortCircuit;
}
