/**
 * Writes KYAML as sigs.k8s.io/yaml/kyaml does: flow-style YAML in which indentation is
 * insignificant and all strings are quoted (KEP-5295).
 */

import { isObject } from "@flotilla/api";
import { afterLast } from "@flotilla/base";
import { escapedCode } from "./go-text.ts";
import { parsesAsNonString } from "./yaml.ts";

/** Returns a document with a leading "---". Key order is preserved. */
export const kyamlText = (value: unknown): string => `---\n${node(value, 0)}\n`;

const indentation = (level: number): string => "  ".repeat(level);

function node(value: unknown, level: number): string {
  if (Array.isArray(value)) return list(value, level);
  if (!isObject(value)) {
    return typeof value === "string" ? text(value, level + 1) : String(value ?? null);
  }
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  if (members.length === 0) return "{}";
  const lines = members.map(
    ([key, member]) => `${indentation(level + 1)}${keyText(key)}: ${node(member, level + 1)},\n`,
  );
  return `{\n${lines.join("")}${indentation(level)}}`;
}

/** Formats a list. One that only has lists and objects shares their brackets: [{ … }, { … }]. */
function list(items: readonly unknown[], level: number): string {
  if (items.length === 0) return "[]";
  if (items.every((item) => Array.isArray(item) || isObject(item))) {
    return `[${items.map((item) => node(item, level)).join(", ")}]`;
  }
  const lines = items.map((item) => `${indentation(level + 1)}${node(item, level + 1)},\n`);
  return `[\n${lines.join("")}${indentation(level)}]`;
}

const PLAIN = /^[\p{L}\p{N}_](?:[\p{L}\p{N}_./-]*[\p{L}\p{N}_])?$/u;
/** Words that some YAML parsers would read as non-strings. */
const RESERVED_WORDS = /^(?:null|true|t|y|yes|on|false|f|n|no|off|nan|inf|infinity)$/i;

const keyText = (key: string): string =>
  PLAIN.test(key) && !RESERVED_WORDS.test(key) && !parsesAsNonString(key)
    ? key
    : `"${[...key].map((char) => SHORT[char] ?? escaped(char)).join("")}"`;

const SHORT: Record<string, string> = { "\n": "\\n", "\t": "\\t" };

/**
 * Formats a string in double quotes. Each line of a string is written on its own line. A backslash
 * preserves leading spaces.
 */
function text(value: string, level: number): string {
  const written = (line: string) =>
    [...line].map((char) => (char === "\t" ? char : escaped(char))).join("");
  if (!value.includes("\n")) return `"${written(value)}"`;
  const lines = value.split("\n").slice(0, -1);
  const last = afterLast(value, "\n");
  const begin = (line: string) => indentation(level) + (/^\s/.test(line) ? "\\" : " ");
  const all = [
    ...lines.map((line) => `${begin(line)}${written(line)}\\n\\\n`),
    ...(last === "" ? [] : [`${begin(last)}${written(last)}\\\n`]),
  ];
  return `"\\\n${all.join("")}${indentation(level)}"`;
}

const ESCAPES: Record<string, string> = {
  '"': '\\"',
  "\\": "\\\\",
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\r": "\\r",
  "\v": "\\v",
  "\0": "\\0",
  "\x1b": "\\e",
  "\x85": "\\N",
  "\xa0": "\\_",
  "\u2028": "\\L",
  "\u2029": "\\P",
};

function escaped(char: string): string {
  const known = ESCAPES[char];
  if (known !== undefined) return known;
  return char === " " || !/[\p{C}\p{Z}]/u.test(char) ? char : escapedCode(char.codePointAt(0)!);
}
