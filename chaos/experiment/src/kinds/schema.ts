import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";

export { builtInType, choice, list, withDescription } from "@flotilla/api/custom/schema-parts.ts";

/** A string that isn't empty. */
export const text: JsonSchema = { type: "string", minLength: 1 };
/** A Go duration, such as "300ms" or "1m30s". */
export const duration: JsonSchema = {
  type: "string",
  pattern: "^(\\d+(\\.\\d+)?(ns|us|µs|ms|s|m|h))+$",
};
export const texts: JsonSchema = { type: "array", items: text };
export const textMap: JsonSchema = { type: "object", additionalProperties: { type: "string" } };
/** Builds the schema of an object, with optional CEL validation rules. */
export const object = (
  properties: Record<string, JsonSchema>,
  required: string[] = [],
  rules: Rule[] = [],
): JsonSchema => ({
  type: "object",
  properties,
  required,
  ...(rules.length > 0 ? { "x-kubernetes-validations": rules } : {}),
});
