import { isInt64, normalizeInt64 } from "@flotilla/base";
import type { DocumentOptions, ParseOptions, SchemaOptions } from "yaml";

/** Octal numbers of YAML 1.2, such as 0o644. Kubernetes reads them as well as 0644. */
const octal = {
  tag: "tag:yaml.org,2002:int",
  default: true,
  test: /^[-+]?0o[0-7_]+$/,
  resolve: (text: string, _error: unknown, { intAsBigInt }: ParseOptions) => {
    const digits = text.replace(/[-+_]/g, "");
    if (intAsBigInt) return BigInt(digits) * (text.startsWith("-") ? -1n : 1n);
    return Number(digits) * (text.startsWith("-") ? -1 : 1);
  },
};

/**
 * Numbers with a decimal point or an exponent. The parser's own tags would also parse "." and "e5"
 * as numbers, which are strings in Kubernetes.
 */
const WITH_POINT = /^[-+]?(?:[0-9][0-9_]*\.[0-9_]*|\.[0-9][0-9_]*)$/;
const WITH_EXPONENT = /^[-+]?(?:[0-9][0-9_]*(?:\.[0-9_]*)?|\.[0-9][0-9_]*)[eE][-+]?[0-9]+$/;

/**
 * YAML parser options that match Kubernetes. This is YAML 1.1: `yes` and `y` are booleans, also as
 * keys (which become "true"), and 010 is
 * 8. But dates and times such as 2025-01-01 and 12:30 are strings.
 */
export const KUBERNETES_YAML = {
  version: "1.1",
  schema: "yaml-1.1",
  customTags: (tags) =>
    [
      ...tags
        .filter((tag) => typeof tag === "string" || !isTime(tag))
        .map((tag) => (typeof tag === "string" ? tag : withDigits(tag))),
      octal,
    ].map((tag) => (typeof tag === "string" ? tag : exact(tag))),
  logLevel: "error",
} as const satisfies ParseOptions & DocumentOptions & SchemaOptions;

const isTime = ({ tag, format }: { tag: string; format?: string }): boolean =>
  tag === "tag:yaml.org,2002:timestamp" || (format === "TIME" && tag !== "tag:yaml.org,2002:str");

function withDigits<T extends object>(tag: T): T {
  const isNumber = (text: string) =>
    "test" in tag && tag.test instanceof RegExp && tag.test.test(text);
  if (isNumber(".")) return { ...tag, test: WITH_POINT };
  return isNumber("e5") ? { ...tag, test: WITH_EXPONENT } : tag;
}

/** Makes the integer tags preserve 64-bit precision, as readJson does. */
function exact<T extends object>(tag: T): T {
  if (!("tag" in tag) || tag.tag !== octal.tag || !("resolve" in tag)) return tag;
  const resolve = tag.resolve as (
    text: string,
    error: unknown,
    options: ParseOptions,
  ) => number | bigint;
  return {
    ...tag,
    resolve(text: string, error: unknown, options: ParseOptions) {
      const approximate = resolve(text, error, options);
      // "0_" isn't a number, although its tag matches
      if (Number.isSafeInteger(approximate) || !Number.isFinite(approximate)) return approximate;
      const integer = resolve(text, error, { ...options, intAsBigInt: true }) as bigint;
      return isInt64(integer) ? normalizeInt64(integer) : approximate;
    },
  };
}
