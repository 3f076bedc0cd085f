// Formats a JSON schema as Markdown, with one section and one table for each object.

import { duration } from "../../../chaos/experiment/src/kinds/schema.ts";
import type { JsonSchema } from "../../../packages/api/src/custom/structural.ts";
import { code, table } from "./markdown.ts";

/**
 * An object that occurs in several places under the same field name. It gets one section, which
 * describes its first occurrence.
 */
interface NamedType {
  name: string;
  field: string;
}

const listProperties = (schema: JsonSchema): [string, JsonSchema][] =>
  Object.entries(schema["properties"] ?? {});
const toAnchor = (heading: string): string => heading.toLowerCase().replace(/[^\w-]/g, "");

function describeType(schema: JsonSchema): string {
  if (schema["type"] === "array") return `list of ${describeType(schema["items"])}`;
  if (schema["additionalProperties"]) {
    return schema["additionalProperties"].type
      ? `map of ${describeType(schema["additionalProperties"])}`
      : "map";
  }
  return schema["pattern"] === duration["pattern"]
    ? "duration"
    : (schema["type"] ?? "string or number");
}

/** Describes the allowed values and the default. */
function describeConstraints(schema: JsonSchema): string[] {
  const { minimum, maximum, default: fallback } = schema;
  const values: unknown[] = (schema["items"] ?? schema)["enum"] ?? [];
  const format = (value: unknown) =>
    code(typeof value === "string" ? value : JSON.stringify(value, null, 1).replace(/\s+/g, " "));
  const sentences: string[] = [];
  if (values.length > 0) {
    sentences.push(
      `${values.length > 1 ? "Values:" : "Must be"} ${values.map(format).join(", ")}.`,
    );
  }
  if (minimum !== undefined) {
    sentences.push(
      maximum === undefined ? `At least ${minimum}.` : `From ${minimum} to ${maximum}.`,
    );
  }
  if (fallback !== undefined && fallback !== "") sentences.push(`Defaults to ${format(fallback)}.`);
  return sentences;
}

/**
 * @param prefix keeps the headings unique on a page with several kinds
 * @param headings those of the objects that the page has already, by their fields. An object with
 *   the same fields as an earlier one links to that one's section.
 * @throws Error if a field has no description
 */
export function schemaSections(
  kind: string,
  root: JsonSchema,
  namedTypes: NamedType[] = [],
  prefix = "",
  headings = new Map<string, string>(),
): string {
  const named = new Map<string, JsonSchema>();

  const buildSections = (path: string, schema: JsonSchema, level: string): string[] => {
    const nested: [string, JsonSchema][] = [];
    const rows = listProperties(schema).map(([field, property]) => {
      const fieldPath = path === kind ? prefix + field : `${path}.${field}`;
      if (!property["description"]) {
        throw new Error(`${fieldPath} of the ${kind} file has no description`);
      }
      const item: JsonSchema = property["items"] ?? property;
      let type = describeType(property);
      if (listProperties(item).length > 0) {
        const name = namedTypes.find((each) => each.field === field)?.name;
        const fields = JSON.stringify([item["properties"], item["required"]]);
        const earlier = headings.get(fields);
        const heading = name ?? earlier ?? (property["items"] ? `${fieldPath}[]` : fieldPath);
        if (name) {
          if (!named.has(name)) named.set(name, item);
        } else if (!earlier) {
          headings.set(fields, heading);
          nested.push([heading, item]);
        }
        type = type.replace("object", `[${name ?? "object"}](#${toAnchor(heading)})`);
      }
      const marker = schema["required"]?.includes(field) ? "\\*" : "";
      return [
        code(field) + marker,
        type,
        [property["description"], ...describeConstraints(property)].join(" "),
      ];
    });
    const section = `${level} ${path}\n${table(["Field", "Type", "Description"], rows)}`;
    return [section, ...nested.flatMap(([heading, item]) => buildSections(heading, item, "###"))];
  };

  const sections = buildSections(kind, root, "##");
  for (const [name, schema] of named) sections.push(...buildSections(name, schema, "##"));
  return sections.join("\n\n");
}
