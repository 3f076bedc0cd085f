/** Shorthands for writing the schemas of configuration files and custom resources. */
import type { JsonSchema } from "./structural.ts";

export { builtInType, mapMembers } from "./built-in-types.ts";

export const object = (
  properties: Record<string, JsonSchema>,
  required: string[] = [],
): JsonSchema => ({
  type: "object",
  properties,
  required,
});
export const list = (items: JsonSchema): JsonSchema => ({ type: "array", items });
/** Returns a string enum. */
export const choice = (...values: string[]): JsonSchema => ({ type: "string", enum: values });
/**
 * Adds a field's description, which `kubectl explain` and the generated reference pages show. It
 * may contain Markdown.
 */
export const withDescription = (description: string, schema: JsonSchema): JsonSchema => ({
  ...schema,
  description,
});
