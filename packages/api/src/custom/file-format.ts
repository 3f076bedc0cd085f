// Flotilla's own file formats are declared with zod. A file is first checked like a custom
// resource, against the JSON schema that derives from the declaration, so that its errors and its
// nulls are treated as in Kubernetes. zod then applies refinements and transforms.
import * as z from "zod";
import { FieldErrors } from "../field-error.ts";
import { mapMembers } from "./built-in-types.ts";
import { ConfigFileError, readConfigFile } from "./config-file.ts";
import type { JsonSchema } from "./structural.ts";
import { parseWithSchema } from "./zod.ts";

// By default, zod generates code, which the playground's Content-Security-Policy forbids.
z.config({ jitless: true });

export const text = z.string().min(1);
export const textMap = z.record(z.string(), z.string());
export const port = z.int().min(1).max(65535);

const embeddedSchemas = z.registry<{ json: JsonSchema }>();
const convertedSchemas = new WeakMap<z.ZodType, JsonSchema>();

/**
 * Declares a field that has one of upstream's formats, such as the spec of a Job. `parseFile`
 * checks it against `json`; zod on its own accepts any value.
 */
export function embedJsonSchema<T>(json: JsonSchema): z.ZodType<T> {
  const schema = z.custom<T>();
  embeddedSchemas.add(schema, { json });
  return schema;
}

/**
 * Parses a file in YAML or JSON. Unknown fields and wrong values are errors.
 * @param what names the file in messages, such as "the cluster file"
 * @throws ConfigFileError
 */
export function parseFile<T>(source: string, schema: z.ZodType<T>, what: string): T {
  const document = readConfigFile(source, toOpenApiSchema(schema), what);

  const errors = new FieldErrors();
  const file = parseWithSchema(schema, document, errors);
  if (file === undefined) throw new ConfigFileError(what, errors);
  return file;
}

/** Converts a format to the dialect of JSON Schema that CustomResourceDefinitions use. */
export function toOpenApiSchema(schema: z.ZodType): JsonSchema {
  const cached = convertedSchemas.get(schema);
  if (cached) return cached;

  // zod copies its result through JSON, which would drop the symbols in embedded schemas. So it
  // only gets their indexes.
  const embedded: JsonSchema[] = [];
  const generated = z.toJSONSchema(schema, {
    target: "openapi-3.0",
    io: "input",
    unrepresentable: "any",
    override({ zodSchema, jsonSchema }) {
      const entry = embeddedSchemas.get(zodSchema);
      if (entry) jsonSchema["embeddedIndex"] = embedded.push(entry.json) - 1;
    },
  });

  const converted = makeStructural(generated, embedded);
  convertedSchemas.set(schema, converted);
  return converted;
}

function makeStructural(generated: JsonSchema, embedded: readonly JsonSchema[]): JsonSchema {
  const { embeddedIndex, ...keywords } = generated;
  if (embeddedIndex !== undefined) return { ...embedded[embeddedIndex], ...keywords };

  // A structural schema has no unions, so those are left to zod.
  const { anyOf, oneOf, ...schema } = mapMembers(keywords, (member) =>
    makeStructural(member, embedded),
  );
  if (!schema["type"]) schema["x-kubernetes-preserve-unknown-fields"] = true;
  if (schema["additionalProperties"] === false) delete schema["additionalProperties"];

  // Messages and reference pages shouldn't show JavaScript's integer range or its escaped slashes.
  if (schema["minimum"] === Number.MIN_SAFE_INTEGER) delete schema["minimum"];
  if (schema["maximum"] === Number.MAX_SAFE_INTEGER) delete schema["maximum"];
  if (schema["pattern"]) schema["pattern"] = schema["pattern"].replaceAll("\\/", "/");
  return schema;
}
