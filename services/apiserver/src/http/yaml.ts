/** Writes responses as YAML. */
import { stringify } from "yaml";

/**
 * The `yaml` package chooses the most readable style for each string, but needs seconds for a
 * megabyte.
 */
const MAX_READABLE_WEIGHT = 200_000;
/** What a value weighs besides its characters, for each level of its depth. */
const LEVEL_WEIGHT = 8;
/**
 * Deeper values are written on one line, because their indentation would grow with their number
 * times their depth.
 */
const MAX_BLOCK_DEPTH = 32;
/** YAML allows longer keys only after a question mark. */
const MAX_SIMPLE_KEY_CHARS = 1_000;

export function yamlText(object: object): string {
  if (computeWeight(object, 1) > MAX_READABLE_WEIGHT) return `${quotedYaml(object, "", 0)}\n`;

  // Go's YAML library sorts keys, and quotes strings that YAML 1.1 would read as another type, such
  // as "yes".
  return stringify(object, { sortMapEntries: true, indentSeq: false, version: "1.1" });
}

function computeWeight(value: unknown, depth: number): number {
  let weight = depth * LEVEL_WEIGHT + (typeof value === "string" ? value.length : 0);
  if (typeof value !== "object" || value === null) return weight;
  for (const key of Object.keys(value)) {
    if (weight > MAX_READABLE_WEIGHT) break;
    weight += key.length + computeWeight((value as Record<string, unknown>)[key], depth + 1);
  }
  return weight;
}

/** JSON allows these characters in strings. YAML doesn't, or takes them for line breaks. */
const UNPRINTABLE = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

const flow = (value: unknown): string =>
  JSON.stringify(value ?? null).replace(
    UNPRINTABLE,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/**
 * Writes block style with all strings in quotes. The first line has no indentation, and the others
 * have `indent`.
 */
function quotedYaml(value: unknown, indent: string, depth: number): string {
  if (typeof value !== "object" || value === null || depth >= MAX_BLOCK_DEPTH) return flow(value);
  const inner = `${indent}  `;
  const newline = `\n${indent}`;
  let text = "";
  if (Array.isArray(value)) {
    for (const item of value) {
      text += `${text === "" ? "" : newline}- ${quotedYaml(item, inner, depth + 1)}`;
    }
    return text || "[]";
  }
  for (const key of Object.keys(value).sort()) {
    const member = (value as Record<string, unknown>)[key];
    if (member === undefined) continue;
    const quoted = flow(key);
    const name = quoted.length > MAX_SIMPLE_KEY_CHARS ? `? ${quoted}${newline}` : quoted;
    const gap = typeof member === "object" && member !== null ? `\n${inner}` : " ";
    text += `${text === "" ? "" : newline}${name}:${gap}${quotedYaml(member, inner, depth + 1)}`;
  }
  return text || "{}";
}
