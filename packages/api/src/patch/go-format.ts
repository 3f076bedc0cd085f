/** Prints values as Go does, for upstream's messages about patches. */
import { isObject } from "../schema/conform.ts";

/**
 * Prints an unstructured value like `%+v` in Go's fmt, with members sorted by name:
 * `map[data:map[a:1] spec:<nil>]`.
 */
export function goFormat(value: unknown): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return `[${concat(value.map(goFormat), " ")}]`;
  if (!isObject(value)) return String(value);
  const members = Object.keys(value).sort();
  return `map[${concat(
    members.map((name) => `${name}:${goFormat(value[name])}`),
    " ",
  )}]`;
}

/**
 * Works like `join`, but doesn't copy the parts. A recursive printer would otherwise copy a long
 * string once for each level around it.
 */
export function concat(parts: readonly string[], separator: string): string {
  let text = parts[0] ?? "";
  for (let index = 1; index < parts.length; index++) text += separator + parts[index];
  return text;
}

/** Returns the type of an unstructured value, as `%T` prints it. */
export function goType(value: unknown): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return "[]interface {}";
  if (typeof value === "number") return Number.isInteger(value) ? "int64" : "float64";
  return typeof value === "object"
    ? "map[string]interface {}"
    : typeof value === "boolean"
      ? "bool"
      : typeof value;
}

const MISMATCH = /^json: cannot unmarshal (\w+)( \S+)? into Go struct field \S+ of type (.+)$/;
/**
 * Types of JSON values in Go's decoder, each with the name that upstream's converter has for it.
 */
const CONVERTER_TYPES: Record<string, string> = {
  array: "slice",
  object: "map",
  number: "int64",
  bool: "bool",
  string: "string",
};

/**
 * Types to which Go could convert a number, so that its converter has another message for them.
 * JSON allows no such conversion.
 */
const CONVERTIBLE: Record<string, RegExp> = { int64: /^string$/, float64: /^u?int/ };

/**
 * Rewrites a type error as upstream's unstructured converter reports it. After a strategic merge or
 * an apply, upstream converts values instead of decoding JSON.
 */
export function asConverterError(problem: string): string {
  if (problem.startsWith("illegal base64")) return `error decoding from json: ${problem}`;
  const [, actual = "", number = "", requested = ""] = MISMATCH.exec(problem) ?? [];
  const source = number.includes(".") ? "float64" : CONVERTER_TYPES[actual];
  if (source === undefined) return problem;
  if (requested.startsWith("[]")) return `cannot restore slice from ${source}`;
  // ResourceList is a named map type.
  if (requested.startsWith("map[") || requested.endsWith("ResourceList")) {
    return `cannot restore map from ${source}`;
  }
  if (requested.includes(".")) return `cannot restore struct from: ${source}`;
  return CONVERTIBLE[source]?.test(requested)
    ? `cannot convert ${source} to ${requested}`
    : `unrecognized type: ${requested}`;
}
