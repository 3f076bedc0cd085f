import type { FieldErrors } from "@flotilla/api";
import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import { compile, DYN } from "@flotilla/cel";

/**
 * CEL rules are part of the schemas, so `kubectl apply` rejects an object that violates one. What
 * CEL can't express is checked by `FaultKind.validate`, and only reported as an event.
 */

/** Escapes dashes in a field name, as the API server does for CEL. */
const inCel = (field: string): string => field.replaceAll("-", "__dash__");

/**
 * Builds a rule that the field is required if `when` holds.
 * @param why the error message
 */
export const requires = (field: string, when: string, why: string): Rule => ({
  rule: `!(${when}) || has(self.${inCel(field)})`,
  message: why,
  fieldPath: `.${field}`,
  reason: "FieldValueRequired",
});

/** Builds a rule that the field must not be set if `when` holds, since it would be ignored. */
export const forbids = (field: string, when: string, why: string): Rule => ({
  rule: `!(${when}) || !has(self.${inCel(field)})`,
  message: why,
  fieldPath: `.${field}`,
  reason: "FieldValueForbidden",
});

/** Builds a rule that no two of these fields may be set. */
export const atMostOne = (fields: readonly string[]): Rule => ({
  rule: `${fields.map((field) => `(has(self.${inCel(field)}) ? 1 : 0)`).join(" + ")} <= 1`,
  message: `only one of ${fields.join(", ")} may be set`,
  reason: "FieldValueForbidden",
});

/** Builds a rule that at least one of these fields must be set. */
export const atLeastOne = (fields: readonly string[]): Rule => ({
  rule: fields.map((field) => `has(self.${inCel(field)})`).join(" || "),
  message: `one of ${fields.join(", ")}`,
  reason: "FieldValueRequired",
});

/**
 * Checks the rules of a schema and of the objects in it, as the API server does for its own
 * objects.
 */
export function checkRules(
  schema: JsonSchema,
  value: unknown,
  path: string,
  errors: FieldErrors,
): void {
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) {
      checkRules(schema["items"] ?? {}, item, `${path}[${i}]`, errors);
    }
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) return;
  const self = Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [inCel(name), inner]),
  );
  for (const { rule, message, fieldPath = "", reason } of (schema["x-kubernetes-validations"] ??
    []) as Rule[]) {
    if (compile(rule, { variables: { self: DYN } }).evaluate({ self }) === true) continue;
    const at = `${path}${fieldPath}`;
    if (reason === "FieldValueRequired") {
      errors.required(at, message);
    } else if (reason === "FieldValueForbidden") {
      errors.forbidden(at, message!);
    } else {
      errors.invalid(at, valueAt(value, fieldPath), message!);
    }
  }
  for (const [name, inner] of Object.entries(
    (schema["properties"] ?? {}) as Record<string, JsonSchema>,
  )) {
    checkRules(inner, (value as Record<string, unknown>)[name], `${path}.${name}`, errors);
  }
}

/** Returns the value at a path such as ".replace.code". */
const valueAt = (value: unknown, path: string): unknown =>
  path
    .split(".")
    .slice(1)
    .reduce<unknown>(
      (inner, name) => (inner as Record<string, unknown> | undefined)?.[name],
      value,
    );
