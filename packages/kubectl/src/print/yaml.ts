/**
 * Writes YAML with the same bytes as sigs.k8s.io/yaml, which kubectl uses: keys in natural order,
 * lists without indentation, long lines folded after 80 characters, and quotes where YAML 1.1 would
 * read another type.
 */
import { isObject } from "@flotilla/api";

const WIDTH = 80;

export function yamlText(value: unknown): string {
  if (isEmpty(value) || typeof value !== "object" || value === null) {
    return `${scalar(value, 0, 0)}\n`;
  }
  return `${block(value, 0).slice(1)}\n`;
}

const isEmpty = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.length === 0
    : isObject(value) && listSortedMembers(value).length === 0;

const listSortedMembers = (value: object): [string, unknown][] =>
  Object.entries(value)
    .filter(([, member]) => member !== undefined)
    .sort(([a], [b]) => compareKeys(a, b));

/** Returns the lines of a map or a list, each after a line break. */
function block(value: object, indent: number): string {
  const space = " ".repeat(indent);
  if (Array.isArray(value)) {
    return value.map((item) => `\n${space}-${inItem(item, indent)}`).join("");
  }
  return listSortedMembers(value)
    .map(([key, member]) => {
      const head = `${space}${keyText(key)}:`;
      return `\n${head}${inMember(member, indent, head.length)}`;
    })
    .join("");
}

/**
 * Formats a list item, without its dash. The first key of a map is on the same line as the dash.
 */
function inItem(item: unknown, indent: number): string {
  if (isEmpty(item) || typeof item !== "object" || item === null) {
    return ` ${scalar(item, indent + 2, indent + 2)}`;
  }
  return ` ${block(item, indent + 2).slice(indent + 3)}`;
}

function inMember(value: unknown, indent: number, column: number): string {
  if (isEmpty(value) || typeof value !== "object" || value === null) {
    return ` ${scalar(value, indent + 2, column + 1)}`;
  }
  return block(value, Array.isArray(value) ? indent : indent + 2);
}

/**
 * @param indent where further lines of the text begin
 * @param column where its first line begins
 */
function scalar(value: unknown, indent: number, column: number): string {
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return "[]";
  if (typeof value === "object") return "{}";
  if (typeof value === "number") return numberText(value);
  if (typeof value !== "string") return String(value);
  if (value.includes("\n")) {
    return isPlainBlock(value) ? literal(value, indent) : doubleQuoted(value, indent, column);
  }
  if (parsesAsNonString(value)) return doubleQuoted(value, indent, column);
  if (hasSpecial(value)) return doubleQuoted(value, indent, column);
  return needsQuotes(value)
    ? singleQuoted(value, indent, column)
    : foldLongString(value, indent, column);
}

/**
 * Formats a number as Go does. Go writes numbers from 1e21 on, and small ones, with an exponent of
 * two digits.
 */
function numberText(value: number): string {
  const text = String(value);
  return text.replace(/e([+-])(\d)$/, "e$10$2");
}

function keyText(key: string): string {
  if (key === "" || parsesAsNonString(key) || key.includes("\n") || hasSpecial(key)) {
    return doubleQuoted(key, 0, -Infinity);
  }
  return needsQuotes(key) ? `'${key.replaceAll("'", "''")}'` : key;
}

const RESERVED_WORDS =
  /^(?:y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON|n|N|no|No|NO|false|False|FALSE|off|Off|OFF|~|null|Null|NULL|\.nan|\.NaN|\.NAN|[-+]?\.(?:inf|Inf|INF)|<<)?$/;
const INTEGER = /^[-+]?(?:0[xX][0-9a-fA-F]+|0[oO]?[0-7]*|0[bB][01]+|[1-9]\d*)$/;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
const SEXAGESIMAL = /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/;
const TIMESTAMP =
  /^\d{4}-\d{1,2}-\d{1,2}(?:(?:[Tt]\d{1,2}:\d{1,2}:\d{1,2}(?:\.\d+)?(?:Z|[-+]\d\d:\d\d))|(?: \d{1,2}:\d{1,2}:\d{1,2}(?:\.\d+)?))?$/;

/** Returns whether the text without quotes would be a boolean, a number, a time or null. */
export function parsesAsNonString(text: string): boolean {
  if (RESERVED_WORDS.test(text)) return true;
  if (!/^[-+.\d]/.test(text)) return false;
  const digits = /^[-+\d]/.test(text) ? text.replaceAll("_", "") : text;
  return (
    INTEGER.test(digits) || FLOAT.test(digits) || SEXAGESIMAL.test(text) || TIMESTAMP.test(text)
  );
}

/** Characters that YAML only has in double quotes. */
const SPECIAL = /[^\n\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}]/u;
const hasSpecial = (text: string): boolean => SPECIAL.test(text) || /[\x85\u2028\u2029]/.test(text);

const needsQuotes = (text: string): boolean =>
  /^(?:---|\.\.\.)|^[#,[\]{}&*!|>'"%@`]|^[?:-](?:\s|$)|:(?:\s|$)|\s#|^\s|\s$/.test(text);

/** Returns whether the string can be written as a literal block (`|`). */
const isPlainBlock = (text: string): boolean => !hasSpecial(text) && !/ \n| $/.test(text);

function literal(text: string, indent: number): string {
  const space = " ".repeat(indent);
  const hint = /^[ \n]/.test(text) ? "2" : "";
  const end = !text.endsWith("\n") ? "-" : text.endsWith("\n\n") || text === "\n" ? "+" : "";
  const lines = (text.endsWith("\n") ? text.slice(0, -1) : text).split("\n");
  return `|${hint}${end}\n${lines.map((line) => (line === "" ? "" : space + line)).join("\n")}`;
}

/** Folds long strings at the first single space after the line exceeds the width. */
function foldLongString(text: string, indent: number, column: number, quote = 0): string {
  if (column + text.length <= WIDTH) return text;
  let out = "";
  let at = column + quote;
  let spaces = false;
  for (let i = 0; i < text.length; i++) {
    const char = text.charAt(i);
    const inside = quote === 0 || (i > 0 && i < text.length - 1);
    if (char === " " && !spaces && at > WIDTH && inside && text[i + 1] !== " ") {
      out += `\n${" ".repeat(indent)}`;
      at = indent;
    } else {
      out += char;
      at++;
    }
    spaces = char === " ";
  }
  return out;
}

const singleQuoted = (text: string, indent: number, column: number): string =>
  `'${foldLongString(text.replaceAll("'", "''"), indent, column, 1)}'`;

const ESCAPES: Record<string, string> = {
  "\0": "0",
  "\x07": "a",
  "\b": "b",
  "\t": "t",
  "\n": "n",
  "\v": "v",
  "\f": "f",
  "\r": "r",
  "\x1b": "e",
  '"': '"',
  "\\": "\\",
  "\x85": "N",
  "\xa0": "_",
  "\u2028": "L",
  "\u2029": "P",
};

function doubleQuoted(text: string, indent: number, column: number): string {
  let out = '"';
  let at = column + 1;
  let spaces = false;
  const chars = [...text];
  for (const [i, char] of chars.entries()) {
    let piece = char;
    if (char === '"' || char === "\\" || char === "\n" || char === "\ufeff" || hasSpecial(char)) {
      piece = `\\${escapeCharacter(char)}`;
    } else if (char === " " && !spaces && at > WIDTH && i > 0 && i < chars.length - 1) {
      piece = `\n${" ".repeat(indent)}${chars[i + 1] === " " ? "\\" : ""}`;
      at = indent - piece.length;
    }
    out += piece;
    at += piece.length;
    spaces = char === " ";
  }
  return `${out}"`;
}

function escapeCharacter(char: string): string {
  const known = ESCAPES[char];
  if (known !== undefined) return known;
  const code = char.codePointAt(0)!;
  const [letter, digits] = code <= 0xff ? ["x", 2] : code <= 0xffff ? ["u", 4] : ["U", 8];
  return (
    letter +
    code
      .toString(16)
      .toUpperCase()
      .padStart(digits as number, "0")
  );
}

const isLetter = (char: string): boolean => /\p{L}/u.test(char);
const isDigit = (char: string | undefined): boolean => char !== undefined && /\d/.test(char);

/** Sorts "a2" before "a10", and letters after everything else. */
export function compareKeys(a: string, b: string): number {
  const left = [...a];
  const right = [...b];
  for (const [i, l] of left.entries()) {
    const r = right[i];
    if (r === undefined) break;
    if (l === r) continue;
    if (isLetter(l) && isLetter(r)) return l < r ? -1 : 1;
    if (isLetter(l) || isLetter(r)) return isLetter(r) ? -1 : 1;
    const x = digitsFrom(left, i);
    const y = digitsFrom(right, i);
    const prefix = (l === "0" || r === "0") && followsNumber(left, i) ? "1" : "";
    const n = Number(prefix + x);
    const m = Number(prefix + y);
    if (n !== m) return n - m;
    if (x.length !== y.length) return x.length - y.length;
    return l < r ? -1 : 1;
  }
  return left.length - right.length;
}

function digitsFrom(chars: readonly string[], start: number): string {
  let end = start;
  while (isDigit(chars[end])) end++;
  return chars.slice(start, end).join("");
}

/**
 * Returns whether a nonzero digit precedes this position, so that a 0 here isn't a leading zero.
 */
function followsNumber(chars: readonly string[], start: number): boolean {
  for (let at = start - 1; isDigit(chars[at]); at--) if (chars[at] !== "0") return true;
  return false;
}
