/**
 * Gives YAML scalars their types as Kubernetes does. This is YAML 1.1: `yes` and `y` are booleans
 * and 010 is 8, but dates and times are strings. `../yaml.ts` has the same rules for configuration
 * files, and a test compares the two.
 */
import { fromBase64, isInt64, normalizeInt64 } from "@flotilla/base";
import { DecodeError } from "../schema/conform.ts";

export type YamlScalar = string | number | bigint | boolean | null;

const spellings = (words: string, value: YamlScalar) =>
  words.split(" ").map((word) => [word, value] as const);

const WORDS = new Map<string, YamlScalar>([
  ...spellings("y Y yes Yes YES true True TRUE on On ON", true),
  ...spellings("n N no No NO false False FALSE off Off OFF", false),
  ...spellings("~ null Null NULL", null),
  ...spellings(".inf .Inf .INF +.inf +.Inf +.INF", Number.POSITIVE_INFINITY),
  ...spellings("-.inf -.Inf -.INF", Number.NEGATIVE_INFINITY),
  ...spellings(".nan .NaN .NAN", Number.NaN),
  ["", null],
]);
const MAX_WORD_CHARS = 5;

const DECIMAL = /^[1-9][0-9]{0,14}$/;
const INTEGER = /^[-+]?(?:0b[01_]+|0o[0-7_]+|0x[0-9a-fA-F_]+|[0-9][0-9_]*)$/;
const FLOAT = /^[-+]?(?:[0-9][0-9_]*(?:\.[0-9_]*)?|\.[0-9][0-9_]*)(?:[eE][-+]?[0-9]+)?$/;

/** Returns the value of a scalar without quotes or a tag. */
export function plainScalar(text: string): YamlScalar {
  const word = text.length <= MAX_WORD_CHARS ? WORDS.get(text) : undefined;
  if (word !== undefined) return word;
  if (text.charAt(0) > "9") return text;
  if (DECIMAL.test(text)) return Number(text);
  const number = INTEGER.test(text)
    ? parseInteger(text)
    : FLOAT.test(text)
      ? Number(text.replaceAll("_", ""))
      : Number.NaN;
  // As in Go, a number that is too large for a float is a string.
  return typeof number === "bigint" || Number.isFinite(number) ? number : text;
}

function parseInteger(text: string): number | bigint {
  const digits = text.replace(/[-+_]/g, "").replace(/^0(?=[0-7]+$)/, "0o");
  const isNegative = text.startsWith("-");
  const approximate = isNegative ? 0 - Number(digits) : Number(digits);
  if (Number.isSafeInteger(approximate) || !Number.isFinite(approximate)) return approximate;
  const exact = isNegative ? -BigInt(digits) : BigInt(digits);
  return isInt64(exact) ? normalizeInt64(exact) : approximate;
}

const IS_OF_TYPE: Record<string, (value: YamlScalar) => boolean> = {
  null: (value) => value === null,
  bool: (value) => typeof value === "boolean",
  int: (value) => typeof value === "bigint" || Number.isInteger(value),
  float: (value) => typeof value === "bigint" || typeof value === "number",
};

/**
 * Returns the value of a scalar with a tag such as `!!str`. Unknown tags give a string, as in
 * upstream.
 * @throws DecodeError if the text doesn't fit the tag
 */
export function taggedScalar(tag: string, text: string): YamlScalar {
  const type = /^(?:!!|!<tag:yaml\.org,2002:)(null|bool|int|float|binary)>?$/.exec(tag)?.[1];
  if (type === undefined) return text;
  if (type === "binary") return binary(text);
  const value = plainScalar(text);
  if (!IS_OF_TYPE[type]?.(value)) throw new DecodeError(`cannot decode \`${text}\` as a !!${type}`);
  return value;
}

const UTF8 = new TextDecoder();

function binary(text: string): string {
  const base64 = text.replace(/\s+/g, "");
  if (base64.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(base64)) {
    throw new DecodeError("!!binary value contains invalid base64 data");
  }
  return UTF8.decode(fromBase64(base64));
}
