import { expandBuiltInTypes, mapMembers } from "./built-in-types.ts";
import type { JsonSchema } from "./structural.ts";

/**
 * Converts the schema that `readConfigFile` takes to a JSON Schema (draft 7), with which editors
 * complete and check a file. It rejects the same unknown fields, types and values. CEL rules have
 * no equivalent, and are left out.
 */
export const editorSchema = (title: string, schema: JsonSchema): JsonSchema => ({
  $schema: "http://json-schema.org/draft-07/schema#",
  title,
  ...convert(expandBuiltInTypes(schema)),
});

function convert(source: JsonSchema): JsonSchema {
  const { required = [], nullable, ...keywords } = mapMembers(source, convert);
  const schema: JsonSchema = Object.fromEntries(
    Object.entries(keywords).filter(([keyword]) => !keyword.startsWith("x-kubernetes-")),
  );
  if (source["x-kubernetes-int-or-string"]) schema["type"] = ["integer", "string"];
  if (nullable && schema["type"]) schema["type"] = [schema["type"], "null"].flat();
  if (schema["type"] === "object" && !source["x-kubernetes-preserve-unknown-fields"]) {
    schema["additionalProperties"] ??= false;
  }
  // Defaults are filled in before a file is validated.
  const withoutDefault = required.filter(
    (name: string) => schema["properties"]?.[name]?.default === undefined,
  );
  return withoutDefault.length > 0 ? { ...schema, required: withoutDefault } : schema;
}
