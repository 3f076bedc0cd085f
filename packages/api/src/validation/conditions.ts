import type { FieldErrors } from "../field-error.ts";
import { byteLength, qualifiedNameErrors } from "../names.ts";
import type { Int64 } from "../types.ts";

interface Condition {
  type?: string;
  status?: string;
  observedGeneration?: Int64;
  lastTransitionTime?: unknown;
  reason?: string;
  message?: string;
}

const STATUSES = ["False", "True", "Unknown"];
const REASON = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/;
const REASON_RULE =
  "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?')";
const MAX_REASON_BYTES = 1024;
const MAX_MESSAGE_BYTES = 32 * 1024;

/**
 * Validates conditions of the type that newer kinds share (upstream: metav1.Condition). Older kinds
 * have their own, with fewer rules.
 */
export function validateConditions(
  conditions: readonly Condition[] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  for (const [index, condition] of (conditions ?? []).entries()) {
    const {
      type = "",
      status = "",
      observedGeneration = 0,
      lastTransitionTime,
      reason = "",
      message = "",
    } = condition;
    const at = `${field}[${index}]`;

    if (seen.has(type)) errors.duplicate(`${at}.type`, type);
    seen.add(type);
    errors.invalidEach(`${at}.type`, type, qualifiedNameErrors(type));

    if (!STATUSES.includes(status)) errors.notSupported(`${at}.status`, status, STATUSES);
    if (observedGeneration < 0) {
      errors.invalid(
        `${at}.observedGeneration`,
        observedGeneration,
        "must be greater than or equal to zero",
      );
    }
    if (lastTransitionTime === undefined) errors.required(`${at}.lastTransitionTime`);

    if (reason === "") {
      errors.required(`${at}.reason`);
    } else if (!REASON.test(reason)) {
      errors.invalid(`${at}.reason`, reason, REASON_RULE);
    }
    if (byteLength(reason) > MAX_REASON_BYTES) errors.tooLong(`${at}.reason`, MAX_REASON_BYTES);
    if (byteLength(message) > MAX_MESSAGE_BYTES) errors.tooLong(`${at}.message`, MAX_MESSAGE_BYTES);
  }
}
