/**
 * The format plaintext-openapiv2 of `kubectl explain`, which was the only one until Kubernetes
 * 1.27.
 */
import { type Document, getValuesSchema, resolveRef, type Schema } from "./schema.ts";

const WIDTH = 80;
const FIELD_INDENT = 3;
const TEXT_INDENT = 5;
const LIST_ITEM = /^(\d+\.?|-|\*)\s/;

/** Reflows paragraphs. Lists, empty lines and code are left as they are. */
function reflow(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = "";
  const flush = () => {
    if (line !== "") lines.push(line);
    line = "";
  };
  for (const given of text.split("\n")) {
    const isCode = given.startsWith("    ");
    if (isCode || (lines.length > 0 && given.trim() === "")) {
      flush();
      lines.push(isCode ? given : "");
      continue;
    }
    if (line.endsWith(":") || given.trim() === "" || LIST_ITEM.test(given.trim())) flush();
    for (const word of given.split(/\s+/).filter(Boolean)) {
      if (line !== "" && line.length + 1 + word.length > width) flush();
      line += line === "" ? word : ` ${word}`;
    }
  }
  flush();
  return lines;
}

const indented = (lines: readonly string[], indent: number): string =>
  lines.map((line) => `${line === "" ? "" : " ".repeat(indent) + line}\n`).join("");

/** Returns the schema behind a reference, array or map, or undefined for an object or scalar. */
function inside(schema: Schema, document: Document): Schema | undefined {
  const target = resolveRef(schema, document);
  return target === schema
    ? (schema.items ??
        getValuesSchema(schema) ??
        (schema.properties ? undefined : schema.allOf?.[0]))
    : target;
}

function formatType(schema: Schema, document: Document): string {
  const next = inside(schema, document);
  // A quantity may be a string or a number, which the old format doesn't show.
  const type = schema.type ?? schema.oneOf?.[0]?.type ?? "";
  if (!next) return schema.properties ? "Object" : type === "object" ? "map[string]" : type;
  return (
    (schema.items ? "[]" : getValuesSchema(schema) ? "map[string]" : "") +
    formatType(next, document)
  );
}

/** @returns undefined if there is no such field */
function fieldAt(schema: Schema, path: readonly string[], document: Document): Schema | undefined {
  const [name, ...rest] = path;
  if (name === undefined) return schema;
  const next = inside(schema, document);
  if (next) return fieldAt(next, path, document);
  const field = schema.properties?.[name];
  return field && fieldAt(field, rest, document);
}

/**
 * Returns the documentation of a kind or field in the format `plaintext-openapiv2`.
 * @returns undefined if there is no such field
 */
export function explainOpenApiV2(
  schema: Schema,
  path: readonly string[],
  document: Document,
  { recursive, kind, version }: { recursive: boolean; kind: string; version: string },
): string | undefined {
  const found = fieldAt(schema, path, document);
  if (!found) return undefined;
  const texts: string[] = [];
  let target = found;
  for (let next: Schema | undefined = found; next; next = inside(next, document)) {
    target = next;
    texts.push(next.description ?? "");
  }
  const name = path.at(-1);
  const label = target.properties ? "RESOURCE:" : "FIELD:   ";
  const title = name === undefined ? "" : `${label} ${name} <${formatType(found, document)}>\n\n`;
  const description = texts.flatMap((text, at) =>
    text === "" ? [] : [...(at > 0 ? [""] : []), ...reflow(text, WIDTH - TEXT_INDENT)],
  );
  const head = `KIND:     ${kind}\nVERSION:  ${version}\n\n${title}DESCRIPTION:\n`;
  const fields = target.properties
    ? `\nFIELDS:\n${fieldList(target, document, recursive, FIELD_INDENT, new Set())}`
    : "";
  return head + indented(description.length > 0 ? description : ["<empty>"], TEXT_INDENT) + fields;
}

function fieldList(
  schema: Schema,
  document: Document,
  recursive: boolean,
  indent: number,
  seen: ReadonlySet<Schema>,
): string {
  const next = inside(schema, document);
  if (next) {
    return seen.has(next)
      ? ""
      : fieldList(
          next,
          document,
          recursive,
          indent,
          next.properties ? new Set([...seen, next]) : seen,
        );
  }
  return Object.entries(schema.properties ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, field]) => {
      const head = `${" ".repeat(indent)}${name}\t<${formatType(field, document)}>`;
      if (recursive) {
        return `${head}\n${fieldList(field, document, recursive, indent + FIELD_INDENT, seen)}`;
      }
      const required = schema.required?.includes(name) ? " -required-" : "";
      return `${head}${required}\n${indented(reflow(field.description ?? "", WIDTH - indent - 2), indent + 2)}\n`;
    })
    .join("");
}
