import type { FieldErrors } from "../../field-error.ts";
import { repeatedIndexes } from "../../validation/repeats.ts";

/** Checks that each condition has a type, and that no type occurs twice. */
export function validateConditions(
  conditions: readonly { type?: string }[],
  errors: FieldErrors,
): void {
  const repeated = repeatedIndexes(conditions.map(({ type }) => type));
  for (const [index, { type }] of conditions.entries()) {
    const at = `status.conditions[${index}].type`;
    if (repeated.has(index)) errors.duplicate(at, type ?? "");
    if (!type) errors.required(at);
  }
}
