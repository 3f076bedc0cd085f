/** Declares functions: a signature for the type checker and the code to run. */
import { assert, captures } from "@flotilla/base";
import type { Evaluation } from "./evaluation.ts";
import type { CelType } from "./types.ts";
import * as types from "./types.ts";
import {
  Duration,
  ListValue,
  MapValue,
  Opaque,
  Optional,
  Timestamp,
  TypeValue,
  Uint,
  type Value,
} from "./values.ts";

export interface Overload {
  name: string;
  /** True for methods. Their first parameter is the receiver. */
  member: boolean;
  parameters: CelType[];
  result: CelType;
  /**
   * Runs the function. It must charge `evaluation` for work that grows with the arguments.
   * @throws EvaluationError
   */
  run: Run;
}

export type Library = readonly Overload[];

// biome-ignore lint/suspicious/noExplicitAny: the arguments are checked against a signature at run time
type Run = (args: any[], evaluation: Evaluation) => Value;

/** Declares a function: `fn("size", "list<A> -> int", …)`. */
export const fn = (name: string, signature: string, run: Run): Overload => ({
  name,
  member: false,
  ...parseSignature(signature),
  run,
});
/**
 * Declares a method: `method("contains", "string, string -> bool", …)`. The first parameter is the
 * receiver.
 */
export const method = (name: string, signature: string, run: Run): Overload => ({
  name,
  member: true,
  ...parseSignature(signature),
  run,
});

function parseSignature(text: string): { parameters: CelType[]; result: CelType } {
  const [left, right] = text.split("->") as [string, string];
  return { parameters: splitTop(left).map(parseType), result: parseType(right.trim()) };
}

/** Splits a text at the commas that are outside of <>. */
function splitTop(text: string): string[] {
  const parts: string[] = [];
  let depth = 0;
  let start = 0;
  for (let at = 0; at <= text.length; at++) {
    if (text[at] === "<") {
      depth++;
    } else if (text[at] === ">") {
      depth--;
    } else if ((text[at] === "," && depth === 0) || at === text.length) {
      const part = text.slice(start, at).trim();
      if (part !== "") parts.push(part);
      start = at + 1;
    }
  }
  return parts;
}

const SIMPLE: Record<string, CelType> = {
  dyn: types.DYN,
  bool: types.BOOL,
  int: types.INT,
  uint: types.UINT,
  double: types.DOUBLE,
  string: types.STRING,
  bytes: types.BYTES,
  null: types.NULL,
  timestamp: types.TIMESTAMP,
  duration: types.DURATION,
  type: types.TYPE,
};

function parseType(text: string): CelType {
  const inner = captures(/^(list|map|optional)<(.*)>$/, text, 2);
  if (inner) {
    const [kind, parameters] = inner;
    const [first, second] = splitTop(parameters).map(parseType);
    assert(first, `${text} has no parameter`);
    if (kind === "map" && second) return types.createMapType(first, second);
    return kind === "list" ? types.createListType(first) : types.createOptionalType(first);
  }
  if (/^[A-Z]$/.test(text)) return { kind: "param", name: text };
  return SIMPLE[text] ?? types.opaque(text);
}

/**
 * Tells whether a value may be an argument of this type. It doesn't check the contents of lists and
 * maps.
 */
export function accepts(type: CelType, value: Value): boolean {
  switch (type.kind) {
    case "param":
      return true;
    case "list":
      return value instanceof ListValue;
    case "map":
    case "object":
      return value instanceof MapValue;
    case "optional":
      return value instanceof Optional;
    case "opaque":
      return value instanceof Opaque && value.typeName === type.name;
    case "simple":
      return SIMPLE_CHECKS[type.name](value);
  }
}

const SIMPLE_CHECKS: Record<
  Extract<CelType, { kind: "simple" }>["name"],
  (value: Value) => boolean
> = {
  dyn: () => true,
  bool: (value) => typeof value === "boolean",
  int: (value) => typeof value === "bigint",
  uint: (value) => value instanceof Uint,
  double: (value) => typeof value === "number",
  string: (value) => typeof value === "string",
  bytes: (value) => value instanceof Uint8Array,
  null_type: (value) => value === null,
  timestamp: (value) => value instanceof Timestamp,
  duration: (value) => value instanceof Duration,
  type: (value) => value instanceof TypeValue,
};
