import {
  type Document,
  formatSchemaType,
  getValuesSchema,
  resolveRef,
  type Schema,
} from "./schema.ts";

const WIDTH = 78;
const MAX_VALUES = 4;

/** Word-wraps text to this width. Longer words aren't split. */
export function wrapWords(text: string, width: number): string {
  const lines = text.split("\n").map((line) => {
    let result = "";
    let last = 0;
    for (const [, space = "", word = ""] of line.matchAll(/(\s*)(\S+)/g)) {
      const isNew = last > 0 && last + space.length + word.length > width;
      result += isNew ? `\n${word}` : space + word;
      last = isNew ? word.length : last + space.length + word.length;
    }
    return result;
  });
  return lines.join("\n");
}

const indented = (text: string, by: number): string => text.replace(/^/gm, " ".repeat(by));

/**
 * Explains a field and its subfields.
 * @param path the field's path
 * @returns undefined if there is no such field
 */
export function explainField(
  schema: Schema,
  path: readonly string[],
  document: Document,
  recursive: boolean,
): string | undefined {
  const [name, ...rest] = path;
  const target = resolveRef(schema, document);
  if (name === undefined) {
    const fields = fieldList(schema, document, recursive, 1, new Set());
    const text = indented(wrapWords(descriptions(target, document) || "<empty>", WIDTH - 2), 4);
    const docs = target.externalDocs
      ? `\nEXTERNAL DOCS:\n${formatExternalDocs(target.externalDocs, 4)}`
      : "";
    return `DESCRIPTION:\n${text}\n${docs}${fields === "" ? "" : `FIELDS:\n${fields}`}`;
  }
  const field = target.properties?.[name];
  if (field) {
    const inner = explainField(field, rest, document, recursive);
    if (inner === undefined || rest.length > 0) return inner;
    const values = field.enum
      ? `ENUM:${field.enum.map((value) => `\n    ${value === "" ? '""' : value}`).join("")}`
      : "";
    return `FIELD: ${name} <${formatSchemaType(field, document)}>\n${values}\n\n${inner}`;
  }
  for (const next of [target.items, getValuesSchema(target), ...(target.allOf ?? [])]) {
    const found = next && explainField(next, path, document, recursive);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the descriptions of a schema and of everything that it consists of. */
function descriptions(schema: Schema, document: Document): string {
  const target = resolveRef(schema, document);
  const descriptionText = target.description ? `${target.description}\n` : "";
  const parts = [...(target.allOf ?? []), target.items, getValuesSchema(target)];
  return descriptionText + parts.map((part) => (part ? descriptions(part, document) : "")).join("");
}

function fieldList(
  schema: Schema,
  document: Document,
  recursive: boolean,
  level: number,
  seen: ReadonlySet<string>,
): string {
  if (schema.$ref && seen.has(schema.$ref)) return "";
  const known = schema.$ref ? new Set([...seen, schema.$ref]) : seen;
  const target = resolveRef(schema, document);
  let text = "";
  for (const [name, field] of Object.entries(target.properties ?? {}).sort(([a], [b]) =>
    a < b ? -1 : 1,
  )) {
    text += fieldText(target, name, field, document, recursive, 2 * level);
    if (recursive) text += fieldList(field, document, recursive, level + 1, known);
  }
  for (const part of [...(target.allOf ?? []), target.items, getValuesSchema(target)]) {
    if (part) text += fieldList(part, document, recursive, level, known);
  }
  return text;
}

function fieldText(
  schema: Schema,
  name: string,
  field: Schema,
  document: Document,
  isShort: boolean,
  indent: number,
): string {
  const required = schema.required?.includes(name) ? " -required-" : "";
  const head = `${" ".repeat(indent)}${name}\t<${formatSchemaType(field, document)}>${required}${valuesText(field, indent)}\n`;
  if (isShort) return head;
  const text = indented(
    wrapWords(field.description || "<no description>", WIDTH - indent),
    indent + 2,
  );
  const docs = field.externalDocs
    ? `\n${" ".repeat(indent + 2)}EXTERNAL DOCS:\n${formatExternalDocs(field.externalDocs, indent + 4)}`
    : "";
  return `${head}${text}\n${docs}\n`;
}

function valuesText({ enum: values }: Schema, indent: number): string {
  if (!values) return "";
  const shown = values.slice(0, MAX_VALUES).map((value) => (value === "" ? '""' : String(value)));
  return `\n${" ".repeat(indent)}enum: ${shown.join(", ")}${values.length > MAX_VALUES ? ", ...." : ""}`;
}

function formatExternalDocs(
  { description, url }: NonNullable<Schema["externalDocs"]>,
  indent: number,
): string {
  const text = description
    ? `${indented(wrapWords(description, WIDTH + 2 - indent), indent)}\n`
    : "";
  return text + (url ? `${" ".repeat(indent)}URL: ${url}\n` : "");
}
