import type { FieldErrors } from "../../field-error.ts";

/** Each condition must have a type, and no type may occur twice. */
export function validateConditions(conditions: readonly { type?: string }[], errors: FieldErrors): void {
  for (const [index, { type }] of conditions.entries()) {
    const at = `status.conditions[${index}].type`;
    if (conditions.findIndex((other) => other.type === type) < index) errors.duplicate(at, type ?? "");
    if (!type) errors.required(at);
  }
}
