import { isObject } from "@flotilla/api";
import { type FindOptions, findAll } from "@flotilla/api/json-path/find.ts";
import { type Part, parseTemplate } from "@flotilla/api/json-path/parse.ts";
import { goText } from "../go-text.ts";
import { compactJson, prettyJson } from "../json.ts";

export { findAll } from "@flotilla/api/json-path/find.ts";
export { type Part, parseTemplate } from "@flotilla/api/json-path/parse.ts";
export { compareValues } from "./compare.ts";

/** Prints a template with the values of an object. Objects and lists appear as JSON. */
export const printTemplate = (
  parts: readonly Part[],
  root: unknown,
  options: FindOptions,
): string =>
  findAll(parts, root, options)
    .map((values) => values.map(formatValue).join(" "))
    .join("");

/** Prints all that a template finds as JSON, for -o jsonpath-as-json. */
export const printAsJson = (parts: readonly Part[], root: unknown, options: FindOptions): string =>
  findAll(parts, root, options)
    .map((values) => `${prettyJson(values)}\n`)
    .join("");

const formatValue = (value: unknown): string =>
  value === null
    ? "null"
    : Array.isArray(value) || isObject(value)
      ? compactJson(value)
      : goText(value);

const RELAXED = /^\{\.?([^{}]+)\}$|^\.?([^{}]+)$/;

/**
 * Accepts a path with or without braces and a leading dot, as --sort-by and custom columns do.
 * @throws Error
 */
export function relaxedPath(text: string): string {
  if (text === "") return text;
  const [, braced, bare] = RELAXED.exec(text) ?? [];
  if (braced === undefined && bare === undefined) {
    throw new Error(
      "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'",
    );
  }
  return `{.${braced ?? bare}}`;
}

export const relaxedTemplate = (text: string): Part[] => parseTemplate(relaxedPath(text));
