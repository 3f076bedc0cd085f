import { jsonEqual } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { Node, Part, Path } from "./parse.ts";

export interface FindOptions {
  /** Whether a missing key is an error. */
  readonly strict?: boolean;
}

/**
 * Returns the results of each printed part of a template.
 * @throws Error with kubectl's message
 */
export function findAll(
  parts: readonly Part[],
  root: unknown,
  options: FindOptions = {},
): unknown[][] {
  return parts.flatMap((part) => {
    const found = evaluate(part.path, [root], options);
    return part.type === "print"
      ? [found]
      : found.flatMap((each) => findAll(part.parts, each, options));
  });
}

const evaluate = (path: Path, from: unknown[], options: FindOptions): unknown[] =>
  path.reduce((values, node) => step(node, values, options), from);

function step(node: Node, values: unknown[], options: FindOptions): unknown[] {
  switch (node.type) {
    case "text":
      return [node.text];
    case "value":
      return values.map(() => node.value);
    case "field":
      return field(node.name, values, options);
    case "wildcard":
      return values.flatMap(listChildren);
    case "recursive":
      return values.flatMap(descendants);
    case "slice":
      return values.flatMap((value) => slice(node, value));
    case "union":
      return node.paths.flatMap((path) => evaluate(path, values, options));
    case "filter":
      return values.flatMap((value) => filter(node, value, options));
    case "word":
      throw new Error(`unrecognized identifier ${node.name}`);
  }
}

function field(name: string, values: unknown[], { strict }: FindOptions): unknown[] {
  const found = values
    .filter(isObject)
    .filter((value) => Object.hasOwn(value, name))
    .map((value) => value[name]);
  if (found.length === 0 && strict && values.length > 0) throw new Error(`${name} is not found`);
  return found;
}

const listChildren = (value: unknown): unknown[] =>
  Array.isArray(value) ? value : isObject(value) ? Object.values(value) : [];

function descendants(value: unknown): unknown[] {
  const children = listChildren(value);
  return children.length === 0 ? [] : [value, ...children.flatMap(descendants)];
}

const goType = (value: unknown): string =>
  isObject(value)
    ? "map[string]interface {}"
    : typeof value === "boolean"
      ? "bool"
      : typeof value === "string"
        ? "string"
        : "int64";

function slice(
  { from, to, step: by = 1, single }: Extract<Node, { type: "slice" }>,
  value: unknown,
): unknown[] {
  if (value === null || value === undefined) return [];
  if (!Array.isArray(value)) throw new Error(`${goType(value)} is not array or slice`);
  const start = from === undefined ? 0 : from < 0 ? from + value.length : from;
  const end = single
    ? start + 1
    : to === undefined
      ? value.length
      : to < 0
        ? to + value.length
        : to;
  if (start === end) return [];
  if (start >= value.length || start < 0) {
    throw new Error(`array index out of bounds: index ${start}, length ${value.length}`);
  }
  if (end > value.length || end < 0) {
    throw new Error(`array index out of bounds: index ${end - 1}, length ${value.length}`);
  }
  if (start > end) throw new Error(`starting index ${start} is greater than ending index ${end}`);
  if (by <= 0) throw new Error("step must be > 0");
  return value.slice(start, end).filter((_, at) => at % by === 0);
}

function filter(
  { left, operator, right }: Extract<Node, { type: "filter" }>,
  value: unknown,
  options: FindOptions,
): unknown[] {
  if (!Array.isArray(value)) {
    throw new Error(`${JSON.stringify(value)} is not array or slice and cannot be filtered`);
  }
  return value.filter((item) => {
    const lefts = evaluate(left, [item], operator === "exists" ? {} : options);
    if (operator === "exists" || lefts.length === 0) return lefts.length > 0;
    const rights = evaluate(right, [item], options);
    if (lefts.length > 1 || rights.length > 1) {
      throw new Error("can only compare one element at a time");
    }
    if (rights.length === 0) return false;
    if (comparedAs(lefts[0], left) !== comparedAs(rights[0], right)) {
      throw new Error("incompatible types for comparison");
    }
    return compare(operator, lefts[0], rights[0]);
  });
}

// biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
function compare(operator: string, left: any, right: any): boolean {
  switch (operator) {
    case "==":
      return jsonEqual(left, right);
    case "!=":
      return !jsonEqual(left, right);
    case "<":
      return left < right;
    case "<=":
      return left <= right;
    case ">":
      return left > right;
    case ">=":
      return left >= right;
    default:
      throw new Error(`unrecognized filter operator ${operator}`);
  }
}

/**
 * Returns the comparison type of a value found by `path`. Go can't compare integers with floats,
 * and `1.0` in a filter is a float.
 */
function comparedAs(value: unknown, path: Path): string {
  const last = path.at(-1);
  const isDecimal = last?.type === "value" && last.decimal;
  return typeof value === "bigint" || (Number.isInteger(value) && !isDecimal)
    ? "integer"
    : typeof value;
}
