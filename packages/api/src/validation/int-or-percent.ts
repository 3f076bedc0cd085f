import type { FieldErrors } from "../field-error.ts";
import { type IntOrString, isPercent, scaledValue } from "../int-or-string.ts";
import { nonNegative } from "./common.ts";

export function atMostHundredPercent(
  field: string,
  value: IntOrString,
  amount: number,
  errors: FieldErrors,
): void {
  if (amount > 100 && isPercent(value)) {
    errors.invalid(field, value, "must not be greater than 100%");
  }
}

/**
 * Validates a number or a percentage such as "25%". Returns the number, or that percentage of 100.
 * Other strings are reported, and count as the integer they hold or as 0.
 */
export function countOrPercent(
  field: string,
  value: IntOrString | undefined,
  errors: FieldErrors,
): number {
  if (typeof value === "number") {
    nonNegative(field, value, errors);
    return value;
  }
  if (value === undefined || !/^[0-9]+%$/.test(value)) {
    const text = "a valid percent string must be a numeric string followed by an ending '%'";
    errors.invalid(
      field,
      value,
      `${text} (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')`,
    );
    return /^[-+]?[0-9]+$/.test(value ?? "") ? Number(value) : 0;
  }
  return scaledValue(value, 100, "up");
}
