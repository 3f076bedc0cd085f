/** Rules that many kinds share. `field` is always a full path. */

import type { FieldErrors } from "../field-error.ts";
import { internalForm } from "../internal/form.ts";
import { cloneJson, jsonEqual } from "../json-equal.ts";
import { validateLabels } from "../meta/validate.ts";
import { dns1123SubdomainErrors, labelValueErrors, qualifiedNameErrors } from "../names.ts";
import { getStruct } from "../schema/schema.ts";
import { semanticEqual } from "../schema/semantic-equal.ts";
import { dropUnset } from "../schema/unset.ts";
import type { Int64, LabelSelector } from "../types.ts";

export const FIELD_IMMUTABLE = "field is immutable";
export const NON_NEGATIVE = "must be greater than or equal to 0";

export function nonNegative(field: string, value: Int64 | undefined, errors: FieldErrors): void {
  if (value !== undefined && value < 0) errors.invalid(field, value, NON_NEGATIVE);
}

/** Validates a required field that has a fixed set of values. */
export function oneOf(
  field: string,
  value: string | undefined,
  supported: readonly string[],
  errors: FieldErrors,
): void {
  if (!value) {
    errors.required(field);
  } else if (!supported.includes(value)) {
    errors.notSupported(field, value, supported);
  }
}

/**
 * Validates a field that may be absent, but not empty. Where upstream can't distinguish the two,
 * the empty string was dropped during decoding.
 */
export function optionalOneOf(
  field: string,
  value: string | undefined,
  supported: readonly string[],
  errors: FieldErrors,
): void {
  if (value !== undefined && !supported.includes(value)) {
    errors.notSupported(field, value, supported);
  }
}

export function immutable(field: string, value: unknown, old: unknown, errors: FieldErrors): void {
  if (!jsonEqual(value, old)) errors.invalid(field, value, FIELD_IMMUTABLE);
}

/**
 * Reports a change to an immutable struct. `type` is the name of its type in version v1. The
 * message shows the value in its internal form.
 */
export function immutableStruct(
  type: string,
  field: string,
  value: object | undefined,
  old: unknown,
  errors: FieldErrors,
): void {
  if (jsonEqual(value, old)) return;
  // Upstream treats empty and nil lists as equal. On update, the old value already has no empty
  // lists.
  const copy = cloneJson(value);
  if (copy) dropUnset(getStruct(type), copy as Record<string, unknown>);
  if (!semanticEqual(type, copy, old)) {
    errors.invalid(field, internalForm(type, value), FIELD_IMMUTABLE);
  }
}

const OPERATORS = ["In", "NotIn", "Exists", "DoesNotExist"];

export function validateLabelSelector(
  selector: LabelSelector | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (!selector) return;
  validateLabels(selector.matchLabels, `${field}.matchLabels`, errors);

  (selector.matchExpressions ?? []).forEach((expression, index) => {
    const at = `${field}.matchExpressions[${index}]`;
    const values = expression.values ?? [];
    const operator = expression.operator ?? "";
    if (!OPERATORS.includes(operator)) {
      errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
    } else if (operator.endsWith("In")) {
      if (values.length === 0) {
        errors.required(`${at}.values`, "must be specified when `operator` is 'In' or 'NotIn'");
      }
    } else if (values.length > 0) {
      errors.forbidden(
        `${at}.values`,
        "may not be specified when `operator` is 'Exists' or 'DoesNotExist'",
      );
    }

    errors.invalidEach(
      `${at}.key`,
      expression.key ?? "",
      qualifiedNameErrors(expression.key ?? ""),
    );
    values.forEach((value, valueIndex) => {
      errors.invalidEach(`${at}.values[${valueIndex}]`, value, labelValueErrors(value));
    });
  });
}

/**
 * Returns whether the selector can be evaluated. Upstream can't parse bad keys, values and
 * operators.
 */
export function isUsableSelector({
  matchLabels = {},
  matchExpressions = [],
}: LabelSelector): boolean {
  const usable = (key: string, values: readonly string[]): boolean =>
    qualifiedNameErrors(key).length === 0 &&
    values.every((value) => labelValueErrors(value).length === 0);
  return (
    Object.entries(matchLabels).every(([key, value]) => usable(key, [value])) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const takesValues = operator === "In" || operator === "NotIn";
      return (
        OPERATORS.includes(operator) &&
        takesValues === values.length > 0 &&
        usable(key ?? "", values)
      );
    })
  );
}

export function isEmptySelector(selector: LabelSelector): boolean {
  return (
    Object.keys(selector.matchLabels ?? {}).length === 0 &&
    (selector.matchExpressions ?? []).length === 0
  );
}

/** Validates names such as "acme.io/foo". */
export function validateDomainPath(value: string, field: string, errors: FieldErrors): void {
  if (value === "") return errors.required(field);
  const slash = value.indexOf("/");
  if (slash <= 0 || slash === value.length - 1) {
    return errors.invalid(field, value, 'must be a domain-prefixed path (such as "acme.io/foo")');
  }
  errors.invalidEach(field, value.slice(0, slash), dns1123SubdomainErrors(value.slice(0, slash)));
}
