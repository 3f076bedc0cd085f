import { type Budget, CostError, EvaluationError, LazyObject, type Value } from "@flotilla/cel";
import type { Compiled } from "@flotilla/kube-cel";
import type { Pace } from "../../request/pacer.ts";
import { createBudget, isIgnorable } from "../matching/budget.ts";
import type { CompiledMatch, CompiledValidation, Validation } from "./compiled.ts";

/**
 * Maximum cost of a policy's expressions for one object and one parameter (upstream's
 * RuntimeCELCostBudget).
 */
const MAX_POLICY_COST = 10_000_000;
const MAX_MESSAGE_BYTES = 5 * 1024;
const MAX_ANNOTATION_LENGTH = 10 * 1024;

/** A validation that is false, or couldn't be evaluated. */
export interface Failure {
  index: number;
  message: string;
  reason: string | undefined;
  /** Whether this is an error to which `failurePolicy: Ignore` applies. */
  ignorable: boolean;
  /**
   * Set for errors outside of the validations. They reject the request even if the binding only
   * warns or audits.
   */
  denies?: true;
}

export interface Findings {
  failures: Failure[];
  annotations: { key: string; value: string }[];
}

/** Evaluates all validations of a policy for one object and one parameter. */
export async function evaluatePolicy(
  policy: CompiledValidation,
  activation: Record<string, unknown>,
  pace: Pace,
): Promise<Findings> {
  try {
    return await collectFindings(policy, activation, createBudget(MAX_POLICY_COST), pace);
  } catch (error) {
    if (!(error instanceof CostBudgetError)) throw error;
    return {
      failures: [{ index: -1, message: error.message, reason: undefined, ignorable: false }],
      annotations: [],
    };
  }
}

/**
 * Evaluates one mutation of a policy. Each mutation has a separate cost budget.
 * @throws Error with upstream's message if the expression fails.
 */
export function evaluatePatch(
  policy: CompiledMatch,
  patch: Compiled,
  activation: Record<string, unknown>,
): Value {
  if ("error" in patch) throw new Error(patch.error);
  const budget = createBudget(MAX_POLICY_COST);
  try {
    return run(patch, withVariables(policy, activation, budget), budget);
  } catch (error) {
    throw error instanceof CostBudgetError
      ? error
      : new Error(failed(patch, error), { cause: error });
  }
}

/** Thrown when a policy has used up its cost budget, so its other expressions aren't evaluated. */
class CostBudgetError extends CostError {
  override name = "CostBudgetError";
  override message =
    "validation failed due to running out of cost budget, no further validation rules will be run";
}

async function collectFindings(
  policy: CompiledValidation,
  activation: Record<string, unknown>,
  budget: Budget,
  pace: Pace,
): Promise<Findings> {
  const bindings = withVariables(policy, activation, budget);

  const failures: Failure[] = [];
  for (const [index, validation] of policy.validations.entries()) {
    await pace();
    const failure = validate(validation, index, bindings, budget);
    if (failure) failures.push(failure);
  }

  const annotations: Findings["annotations"] = [];
  for (const { key, value } of policy.auditAnnotations) {
    await pace();
    try {
      const found = run(value, bindings, budget);
      if (typeof found === "string" && found.trim() !== "") {
        annotations.push({ key, value: found.trim().slice(0, MAX_ANNOTATION_LENGTH) });
      }
    } catch (error) {
      if (error instanceof CostBudgetError) throw error;
      failures.push({
        index: -1,
        message: failed(value, error),
        reason: undefined,
        ignorable: isIgnorable(error),
        denies: true,
      });
    }
  }
  return { failures, annotations };
}

/**
 * Adds the policy's variables. Each is only evaluated when it is first used, and its cost counts
 * towards the policy's budget.
 */
function withVariables(
  { variables }: CompiledMatch,
  activation: Record<string, unknown>,
  budget: Budget,
): Record<string, unknown> {
  const bindings: Record<string, unknown> = { ...activation };
  const compute = ({ name, value }: CompiledMatch["variables"][number]): Value => {
    try {
      return run(value, bindings, budget);
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      throw new EvaluationError(
        `composited variable ${JSON.stringify(name)} fails to evaluate: ${error.message}`,
        { cause: error },
      );
    }
  };
  bindings["variables"] = new LazyObject(
    new Map(variables.map((variable) => [variable.name, () => compute(variable)])),
  );
  return bindings;
}

function validate(
  validation: Validation,
  index: number,
  bindings: Record<string, unknown>,
  budget: Budget,
): Failure | undefined {
  const { check, reason } = validation;
  try {
    if (run(check, bindings, budget) === true) return undefined;
    return {
      index,
      message: resolveMessage(validation, bindings, budget),
      reason,
      ignorable: false,
    };
  } catch (error) {
    if (error instanceof CostBudgetError) throw error;
    return {
      index,
      message: failed(check, error),
      reason: undefined,
      ignorable: isIgnorable(error),
    };
  }
}

function run(compiled: Compiled, bindings: Record<string, unknown>, budget: Budget): Value {
  if ("error" in compiled) throw new EvaluationError(compiled.error);
  try {
    return compiled.program.evaluate(bindings, { budget });
  } catch (error) {
    throw error instanceof CostError && budget.left <= 0 ? new CostBudgetError() : error;
  }
}

const failed = ({ expression }: Compiled, error: unknown): string =>
  `expression '${expression}' resulted in error: ${(error as Error).message}`;

/**
 * Returns the result of messageExpression if it is a short single line, or else `message`, or else
 * a default that quotes the expression.
 */
function resolveMessage(
  { check, message, messageExpression }: Validation,
  bindings: Record<string, unknown>,
  budget: Budget,
): string {
  if (messageExpression) {
    try {
      const result = run(messageExpression, bindings, budget);
      const text = typeof result === "string" ? result.trim() : "";
      if (text !== "" && !text.includes("\n") && text.length <= MAX_MESSAGE_BYTES) return text;
    } catch {
      // An error in messageExpression isn't reported to the client, as in upstream. The next best
      // message is used.
    }
  }
  return message?.trim() || `failed expression: ${check.expression.trim()}`;
}
