/** Validates container restart rules (KEP-5307) and resize policies (KEP-1287). */
import type { FieldErrors } from "../../../../field-error.ts";
import type { Container } from "../../types.ts";

interface ExitCodes {
  operator?: string;
  values?: number[];
}

const POLICIES = ["Always", "Never", "OnFailure"];
const ACTIONS = ["Restart", "RestartAllContainers"];
const OPERATORS = ["In", "NotIn"];
const NO_POLICY = "must specify restartPolicy when restart rules are used";
const MAX_RULES = 20;
const MAX_EXIT_CODES = 255;

export function validateRestartPolicy(
  { restartPolicy, restartPolicyRules = [] }: Container,
  field: string,
  errors: FieldErrors,
): void {
  if (restartPolicy !== undefined && !POLICIES.includes(restartPolicy)) {
    errors.notSupported(`${field}.restartPolicy`, restartPolicy, POLICIES);
  }
  if (restartPolicyRules.length === 0) return;
  if (restartPolicy === undefined) errors.required(`${field}.restartPolicy`, NO_POLICY);
  if (restartPolicyRules.length > MAX_RULES) {
    errors.tooMany(`${field}.restartPolicyRules`, restartPolicyRules.length, MAX_RULES);
  }
  restartPolicyRules.forEach(({ action = "", exitCodes }, index) => {
    const at = `${field}.restartPolicyRules[${index}]`;
    if (!ACTIONS.includes(action)) errors.notSupported(`${at}.action`, action, ACTIONS);
    if (exitCodes) {
      validateExitCodes(exitCodes, `${at}.exitCodes`, errors);
    } else {
      errors.required(`${at}.exitCodes`, "must be specified");
    }
  });
}

/**
 * Validates the restart policy of an init container. Its rules are only checked if it has a restart
 * policy.
 */
export function validateInitRestartPolicy(
  container: Container,
  field: string,
  errors: FieldErrors,
): void {
  const { restartPolicy, restartPolicyRules = [] } = container;
  if (restartPolicy !== undefined) {
    validateRestartPolicy(container, field, errors);
  } else if (restartPolicyRules.length > 0) {
    errors.required(`${field}.restartPolicy`, NO_POLICY);
  }
}

function validateExitCodes(
  { operator = "", values = [] }: ExitCodes,
  field: string,
  errors: FieldErrors,
): void {
  if (!OPERATORS.includes(operator)) errors.notSupported(`${field}.operator`, operator, OPERATORS);
  if (values.length > MAX_EXIT_CODES) {
    errors.tooMany(`${field}.values`, values.length, MAX_EXIT_CODES);
  }
}

const RESIZABLE = ["cpu", "memory"];
const RESIZE_POLICIES = ["NotRequired", "RestartContainer"];

/**
 * Validates a container's resizePolicy. Upstream's messages name the list, without the index of the
 * item.
 * @param policy the pod's restart policy
 */
export function validateResizePolicy(
  container: Container,
  policy: string | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  (container.resizePolicy ?? []).forEach(({ resourceName = "", restartPolicy = "" }, index) => {
    if (seen.has(resourceName)) errors.duplicate(`${field}[${index}]`, resourceName);
    seen.add(resourceName);
    for (const [value, known] of [
      [resourceName, RESIZABLE],
      [restartPolicy, RESIZE_POLICIES],
    ] as const) {
      if (value === "") {
        errors.required(field);
      } else if (!known.includes(value)) {
        errors.notSupported(field, value, known);
      }
    }
    if (policy === "Never" && restartPolicy !== "NotRequired") {
      errors.invalid(
        field,
        restartPolicy,
        "must be 'NotRequired' when pod `restartPolicy` is 'Never'",
      );
    }
  });
}
