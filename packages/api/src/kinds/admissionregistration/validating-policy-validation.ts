/**
 * Validates ValidatingAdmissionPolicies and their bindings, except for the CEL expressions in them
 * (KEP-3488; upstream: admissionregistration/validation).
 */

import type { FieldErrors } from "../../field-error.ts";
import { byteLength, qualifiedNameErrors } from "../../names.ts";
import { validateConditions } from "../../validation/conditions.ts";
import { repeatedIndexes } from "../../validation/repeats.ts";
import { validateBindingSpec, validatePolicySpec } from "./policy-validation.ts";
import type { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from "./types.ts";

type PolicySpec = NonNullable<ValidatingAdmissionPolicy["spec"]>;

const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];
const ACTIONS = ["Audit", "Deny", "Warn"];
const MAX_AUDIT_ANNOTATIONS = 20;
const MAX_VALUE_EXPRESSION_BYTES = 5 * 1024;

export function validateValidatingPolicy(
  policy: ValidatingAdmissionPolicy,
  errors: FieldErrors,
): void {
  const spec: PolicySpec = policy.spec ?? {};
  validatePolicySpec(spec, errors);
  const validations = spec.validations ?? [];
  const annotations = spec.auditAnnotations ?? [];
  if (validations.length === 0 && annotations.length === 0) {
    const text = "validations or auditAnnotations must contain at least one item";
    errors.required("spec.validations", text);
    return errors.required("spec.auditAnnotations", text);
  }
  validations.forEach((validation, index) => {
    validateValidation(validation, `spec.validations[${index}]`, errors);
  });
  validateAuditAnnotations(policy.metadata.name ?? "", annotations, errors);
}

function validateValidation(
  validation: NonNullable<PolicySpec["validations"]>[number],
  field: string,
  errors: FieldErrors,
): void {
  const { expression, message, messageExpression, reason } = validation;
  if (!expression?.trim()) errors.required(`${field}.expression`, "expression is not specified");
  if (messageExpression && !messageExpression.trim()) {
    errors.invalid(
      `${field}.messageExpression`,
      messageExpression,
      "must be non-empty if specified",
    );
  }
  if (message && !message.trim()) {
    errors.invalid(`${field}.message`, message, "must be non-empty if specified");
  } else if (/[\r\n]/.test(message?.trim() ?? "")) {
    errors.invalid(`${field}.message`, message, "must not contain line breaks");
  }
  if (reason !== undefined && !REASONS.includes(reason)) {
    errors.notSupported(`${field}.reason`, reason, REASONS);
  }
}

function validateAuditAnnotations(
  policy: string,
  annotations: NonNullable<PolicySpec["auditAnnotations"]>,
  errors: FieldErrors,
): void {
  const at = "spec.auditAnnotations";
  if (annotations.length > MAX_AUDIT_ANNOTATIONS) {
    errors.invalid(
      at,
      annotations,
      `must not have more than ${MAX_AUDIT_ANNOTATIONS} auditAnnotations`,
    );
  }

  const keys = new Set<string>();
  annotations.forEach(({ key, valueExpression }, index) => {
    // The annotation of the audit event is called <policy>/<key>, so both together must be a valid
    // name.
    const name = `${policy}/${key}`;
    if (policy === "") {
      errors.invalid(`${at}[${index}].key`, key, "requires metadata.name be non-empty");
    } else {
      errors.invalidEach(`${at}[${index}].key`, name, qualifiedNameErrors(name));
    }
    if (!valueExpression?.trim()) {
      errors.required(`${at}[${index}].valueExpression`, "valueExpression is not specified");
    } else if (byteLength(valueExpression.trim()) > MAX_VALUE_EXPRESSION_BYTES) {
      errors.required(
        `${at}[${index}].valueExpression`,
        `must not exceed ${MAX_VALUE_EXPRESSION_BYTES} bytes in length`,
      );
    }

    if (keys.has(key)) errors.duplicate(`${at}[${index}].key`, key);
    keys.add(key);
  });
}

export function validateValidatingPolicyStatus(
  { status }: ValidatingAdmissionPolicy,
  _old: unknown,
  errors: FieldErrors,
): void {
  for (const [index, { warning, fieldRef }] of (
    status?.typeChecking?.expressionWarnings ?? []
  ).entries()) {
    const at = `status.typeChecking.expressionWarnings[${index}]`;
    if (!warning) errors.required(`${at}.warning`);
    if (!fieldRef?.trim()) errors.required(`${at}.fieldRef`);
  }
  validateConditions(status?.conditions, "status.conditions", errors);
}

export function validateValidatingPolicyBinding(
  { spec }: ValidatingAdmissionPolicyBinding,
  errors: FieldErrors,
): void {
  validateBindingSpec(spec ?? {}, errors);
  validateActions(spec?.validationActions ?? [], "spec.validationActions", errors);
}

function validateActions(actions: readonly string[], field: string, errors: FieldErrors): void {
  const repeated = repeatedIndexes(actions);
  actions.forEach((action, index) => {
    if (!ACTIONS.includes(action)) errors.notSupported(`${field}[${index}]`, action, ACTIONS);
    if (repeated.has(index)) errors.duplicate(`${field}[${index}]`, action);
  });
  if (actions.includes("Deny") && actions.includes("Warn")) {
    const why =
      "repeating the same validation failure information in the API response and headers serves no purpose";
    errors.invalid(field, actions, `must not contain both Deny and Warn (${why})`);
  }
  if (actions.length === 0) errors.required(field, "at least one validation action is required");
}
