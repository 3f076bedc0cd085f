/** The functions of Go's templates, and the two that kubectl adds: exists and base64decode. */

import { isObject } from "@flotilla/api";
import { fromBase64 } from "@flotilla/base";
import { printf, sprint } from "../go-printf.ts";
import { GoNumber, getGoType, isTrue, toGoNumber } from "../go-values.ts";
import type { Value } from "./execute.ts";

/** An argument, which is only evaluated if the function needs it. */
export interface Argument {
  readonly text: string;
  readonly isConstant: boolean;
  readonly isNil: boolean;
  read(): Value;
}

/** Creates the errors of a function call. */
export interface CallErrors {
  /** Returns the error for an invalid argument. */
  error(message: string): Error;
  /** Returns the error for a failure of the function itself. */
  failed(message: string): Error;
}

/** Thrown by a template function that rejects its arguments. */
class FunctionError extends Error {
  override name = "FunctionError";
}

/**
 * A parameter's type. "value" distinguishes missing (undefined) from nil (null), and "any" uses
 * null for both.
 */
type Parameter = "value" | "any" | "string";

interface GoFunction {
  readonly parameters: readonly Parameter[];
  /** The type of the variadic arguments, if the function takes any. */
  readonly more?: Parameter;
  // biome-ignore lint/suspicious/noExplicitAny: the arguments are checked against a signature at run time
  run(...values: any[]): unknown;
}

/** `and`, `or` and `call` only have their signatures here. `callFunction` implements them. */
const FUNCTIONS: Readonly<Record<string, GoFunction>> = {
  and: { parameters: ["value"], more: "value", run: () => undefined },
  or: { parameters: ["value"], more: "value", run: () => undefined },
  not: { parameters: ["value"], run: (value) => !isTrue(value) },
  index: { parameters: ["value"], more: "value", run: index },
  slice: { parameters: ["value"], more: "value", run: slice },
  len: { parameters: ["value"], run: length },
  call: { parameters: ["value"], more: "value", run: () => undefined },
  print: { parameters: [], more: "any", run: (...values) => sprint(values) },
  println: {
    parameters: [],
    more: "any",
    run: (...values) => `${values.map((value) => sprint([value])).join(" ")}\n`,
  },
  printf: { parameters: ["string"], more: "any", run: printf },
  html: { parameters: [], more: "any", run: (...values) => escapeHtml(textOfAll(values)) },
  js: { parameters: [], more: "any", run: (...values) => escapeJs(textOfAll(values)) },
  urlquery: { parameters: [], more: "any", run: (...values) => escapeQuery(textOfAll(values)) },
  eq: { parameters: ["value"], more: "value", run: equal },
  ne: { parameters: ["value", "value"], run: (a, b) => !equal(a, b) },
  lt: { parameters: ["value", "value"], run: less },
  le: { parameters: ["value", "value"], run: (a, b) => less(a, b) || equal(a, b) },
  gt: { parameters: ["value", "value"], run: (a, b) => !less(a, b) && !equal(a, b) },
  ge: { parameters: ["value", "value"], run: (a, b) => !less(a, b) },
  exists: { parameters: ["any"], more: "any", run: exists },
  base64decode: { parameters: ["string"], run: decodeBase64 },
};

export const isFunction = (name: string): boolean => Object.hasOwn(FUNCTIONS, name);

/**
 * Calls a template function after checking its arguments.
 * @param last the result of the command before it, which becomes the last argument
 */
export function callFunction(
  name: string,
  given: readonly Argument[],
  last: Value | undefined,
  errors: CallErrors,
): Value {
  const { parameters, more, run } = FUNCTIONS[name]!; // the parser rejects unknown functions
  const count = given.length + (last ? 1 : 0);
  if (more ? count < parameters.length : count !== parameters.length) {
    const wantAndGot = more
      ? `at least ${parameters.length} got ${given.length}`
      : `${parameters.length} got ${count}`;
    throw errors.error(`wrong number of args for ${name}: want ${wantAndGot}`);
  }
  const typeAt = (at: number): Parameter => parameters[at] ?? more!;
  if (name === "and" || name === "or") return shortCircuit(name, given, last);
  const values = given.map((argument, at) => convertArgument(argument, typeAt(at), errors));
  if (last) values.push(convertValue(last, typeAt(given.length), errors));
  if (name === "call") {
    throw errors.failed(describeUncallable(values[0], given[0]?.text ?? sprint([values[0]])));
  }
  try {
    const data = run(...values);
    return { data, isMember: name === "index" };
  } catch (error) {
    throw error instanceof FunctionError ? errors.failed(error.message) : error;
  }
}

/**
 * Implements `and` and `or`. `and` returns the first value that is false, `or` the first that is
 * true, and both the last one if there is none.
 */
function shortCircuit(
  name: "and" | "or",
  given: readonly Argument[],
  last: Value | undefined,
): Value {
  let value: Value = { data: undefined, isMember: false };
  for (const argument of given) {
    value = argument.read();
    const isDecisive = name === "or" ? isTrue(value.data) : !isTrue(value.data);
    if (isDecisive) return value;
  }
  return last ?? value;
}

const describeUncallable = (value: unknown, text: string): string =>
  value === undefined || value === null
    ? "call of nil"
    : `non-function ${text} of type ${getGoType(value)}`;

function convertArgument(argument: Argument, type: Parameter, errors: CallErrors): unknown {
  const value = argument.read();
  if (type === "string" && argument.isNil) throw errors.error("cannot assign nil to string");
  if (type === "string" && argument.isConstant && typeof value.data !== "string") {
    throw errors.error(`expected string; found ${argument.text}`);
  }
  if (argument.isNil) return type === "any" ? null : undefined;
  return convertValue(value, type, errors);
}

function convertValue({ data }: Value, type: Parameter, errors: CallErrors): unknown {
  if (type === "any") return data ?? null;
  if (type === "value" || typeof data === "string") return data;
  throw errors.error(
    data === undefined
      ? "invalid value; expected string"
      : `wrong type for value; expected string; got ${getGoType(data)}`,
  );
}

const toBytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const ON_ZERO_VALUE = "on zero Value";

function length(value: unknown): GoNumber {
  if (value === undefined) {
    throw new FunctionError(`reflect: call of reflect.Value.Type ${ON_ZERO_VALUE}`);
  }
  if (value === null) throw new FunctionError("len of nil pointer");
  if (typeof value === "string") return new GoNumber(toBytes(value).length, "int");
  if (Array.isArray(value)) return new GoNumber(value.length, "int");
  if (isObject(value) && !(value instanceof GoNumber)) {
    return new GoNumber(Object.keys(value).length, "int");
  }
  throw new FunctionError(`len of type ${getGoType(value)}`);
}

function index(value: unknown, ...keys: unknown[]): unknown {
  if (value === undefined || value === null) throw new FunctionError("index of untyped nil");
  return keys.reduce((from, key) => {
    if (from === undefined || from === null) throw new FunctionError("index of nil pointer");
    if (typeof from === "string") {
      const bytes = toBytes(from);
      const byte = bytes[toIndex(key, bytes.length)];
      if (byte === undefined) throw new FunctionError("reflect: string index out of range");
      return new GoNumber(byte, "uint8");
    }
    if (Array.isArray(from)) {
      const at = toIndex(key, from.length);
      if (at === from.length) throw new FunctionError("reflect: slice index out of range");
      return from[at];
    }
    if (!isObject(from) || from instanceof GoNumber) {
      throw new FunctionError(`can't index item of type ${getGoType(from)}`);
    }
    if (key === undefined || key === null) {
      throw new FunctionError("value is nil; should be of type string");
    }
    if (typeof key !== "string") {
      throw new FunctionError(`value has type ${getGoType(key)}; should be string`);
    }
    return Object.hasOwn(from, key) ? from[key] : null;
  }, value);
}

function toIndex(key: unknown, length: number): number {
  const number = toGoNumber(key);
  if (key === undefined || key === null) {
    throw new FunctionError("cannot index slice/array with nil");
  }
  if (!number || number.type === "float64") {
    throw new FunctionError(`cannot index slice/array with type ${getGoType(key)}`);
  }
  const at = Number(number.value);
  if (at < 0 || at > length) throw new FunctionError(`index out of range: ${at}`);
  return at;
}

function slice(value: unknown, ...ends: unknown[]): unknown {
  if (value === undefined || value === null) throw new FunctionError("slice of untyped nil");
  if (ends.length > 3) throw new FunctionError(`too many slice indexes: ${ends.length}`);
  if (typeof value === "string" && ends.length === 3) {
    throw new FunctionError("cannot 3-index slice a string");
  }
  if (typeof value !== "string" && !Array.isArray(value)) {
    throw new FunctionError(`can't slice item of type ${getGoType(value)}`);
  }
  const all = typeof value === "string" ? toBytes(value) : value;
  const [from = 0, to = all.length, limit = Number.POSITIVE_INFINITY] = ends.map((end) =>
    toIndex(end, all.length),
  );
  if (from > to) throw new FunctionError(`invalid slice index: ${from} > ${to}`);
  if (to > limit) throw new FunctionError(`invalid slice index: ${to} > ${limit}`);
  const part = all.slice(from, to);
  return part instanceof Uint8Array ? new TextDecoder().decode(part) : part;
}

/**
 * Returns a value's kind for comparisons, such as "int" or "string", or undefined if it can't be
 * compared.
 */
function comparableKind(value: unknown): string | undefined {
  const type = toGoNumber(value)?.type;
  if (type) return type === "int64" ? "int" : type;
  return typeof value === "string" || typeof value === "boolean" ? typeof value : undefined;
}

const isInteger = (kind: string | undefined): boolean => kind === "int" || kind === "uint8";

/** Returns whether the first value is equal to one of the others. */
function equal(value: unknown, ...others: unknown[]): boolean {
  if (others.length === 0) throw new FunctionError("missing argument for comparison");
  const kind = comparableKind(value);

  return others.some((other) => {
    const otherKind = comparableKind(other);
    const isNullish = (one: unknown) => one === undefined || one === null;
    if (isNullish(value) || isNullish(other)) return isNullish(value) && isNullish(other);
    if (kind !== otherKind && !(isInteger(kind) && isInteger(otherKind))) {
      throw new FunctionError(
        `incompatible types for comparison: ${getGoType(value)} and ${getGoType(other)}`,
      );
    }

    if (kind === undefined) {
      if (getGoType(value) !== getGoType(other)) {
        throw new FunctionError(
          printf(
            "non-comparable types %s: %v, %s: %v",
            value,
            getGoType(value),
            getGoType(other),
            other,
          ),
        );
      }
      throw new FunctionError(printf("non-comparable type %s: %v", other, getGoType(other)));
    }

    return unwrapNumber(value) === unwrapNumber(other);
  });
}

const unwrapNumber = (value: unknown): unknown => toGoNumber(value)?.value ?? value;

function less(value: unknown, other: unknown): boolean {
  const kind = comparableKind(value);
  const otherKind = comparableKind(other);
  if (kind === undefined || otherKind === undefined) {
    throw new FunctionError("invalid type for comparison");
  }
  if (kind !== otherKind && !(isInteger(kind) && isInteger(otherKind))) {
    throw new FunctionError(
      `incompatible types for comparison: ${getGoType(value)} and ${getGoType(other)}`,
    );
  }
  if (kind === "boolean") throw new FunctionError("invalid type for comparison");
  return (unwrapNumber(value) as number) < (unwrapNumber(other) as number);
}

/** Returns whether a path of keys and indexes exists. */
function exists(value: unknown, ...path: unknown[]): boolean {
  let found = value;
  for (const key of path) {
    if (typeof found === "string" || Array.isArray(found)) {
      const at = toGoNumber(key);
      const items = typeof found === "string" ? toBytes(found) : found;
      if (
        !at ||
        at.type === "float64" ||
        Number(at.value) < 0 ||
        Number(at.value) >= items.length
      ) {
        return false;
      }
      found = items[Number(at.value)];
    } else if (isObject(found) && !(found instanceof GoNumber) && typeof key === "string") {
      found = Object.hasOwn(found, key) ? found[key] : null;
    } else {
      return false;
    }
  }
  return found !== null && found !== undefined;
}

function decodeBase64(text: string): string {
  const clean = text.replace(/[\r\n]/g, "");
  const isValid = /^[A-Za-z0-9+/]*={0,2}$/.test(clean) && clean.length % 4 === 0;
  if (!isValid) {
    const firstIllegal = clean.search(/[^A-Za-z0-9+/]/);
    const lastGroupStart = clean.length - (clean.length % 4);
    const offset = firstIllegal < 0 ? lastGroupStart : firstIllegal;
    throw new FunctionError(`base64 decode failed: illegal base64 data at input byte ${offset}`);
  }
  return new TextDecoder().decode(fromBase64(clean));
}

const textOfAll = (values: readonly unknown[]): string =>
  sprint(values.map((value) => value ?? "<no value>"));

const HTML: Record<string, string> = {
  "\0": "\ufffd",
  '"': "&#34;",
  "'": "&#39;",
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
};
const escapeHtml = (text: string): string =>
  text.replace(/[\0"'&<>]/g, (char) => HTML[char] ?? char);

const hex = (code: number): string => code.toString(16).toUpperCase().padStart(4, "0");
const escapeJs = (text: string): string =>
  text
    .replace(/[\\'"]/g, "\\$&")
    .replace(/[<>&=\x00-\x1f\x7f-\xa0\u2028\u2029]/g, (char) => `\\u${hex(char.charCodeAt(0))}`);

const escapeQuery = (text: string): string =>
  encodeURIComponent(text)
    .replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll("%20", "+");
