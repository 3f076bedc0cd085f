/**
 * Decodes protobuf messages of the built-in types by their schema (generated.proto of
 * kubernetes/api). Zero values are written explicitly in these messages. They become unset if JSON
 * would leave them out. Inlined structs are nested messages.
 */

import { formatDurationNanos, rfc3339, rfc3339Micro, toBase64 } from "@flotilla/base";
import { Reader } from "@flotilla/base/protobuf/reader.ts";
import { parseJson } from "../decode/json.ts";
import { ValueBudget } from "../limits.ts";
import { DecodeError } from "../schema/conform.ts";
import { type Field, getStruct, type StructType } from "../schema/schema.ts";
import { decodeSchemaUnion } from "./schema-union.ts";

type Tree = Record<string, unknown>;
const MAX_DEPTH = 200;
/** Go's zero time, which is in the year 1, in seconds since the epoch. */
const ZERO_TIME_SECONDS = -62135596800;

/**
 * Decodes a protobuf message of this type into a tree. Unknown fields are skipped.
 * @param budget limits the values of a request body
 */
export function decodeMessage(
  type: StructType,
  bytes: Uint8Array,
  budget = new ValueBudget(Number.POSITIVE_INFINITY),
  depth = 0,
): Tree {
  if (depth > MAX_DEPTH) throw new DecodeError("proto: exceeded max depth");
  const byNumber = fieldsByNumber(type);
  const reader = new Reader(bytes);
  const tree: Tree = {};
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    const field = byNumber.get(tag >>> 3);
    if (!field) {
      reader.skip(tag);
    } else {
      readField(tree, field, reader, tag & 7, budget, depth);
    }
  }
  return tree;
}

const numberIndexes = new WeakMap<StructType, Map<number, Field>>();

function fieldsByNumber(type: StructType): Map<number, Field> {
  let index = numberIndexes.get(type);
  if (!index) {
    index = new Map(
      type.declaredFields
        .filter((field) => field.proto > 0 && !field.featureDisabled)
        .map((field) => [field.proto, field]),
    );
    numberIndexes.set(type, index);
  }
  return index;
}

function readField(
  tree: Tree,
  field: Field,
  reader: Reader,
  wire: number,
  budget: ValueBudget,
  depth: number,
): void {
  if (field.inline && field.ref !== undefined) {
    budget.charge(1);
    Object.assign(tree, decodeMessage(getStruct(field.ref), reader.bytes(), budget, depth + 1));
  } else if (field.container === "one") {
    const value = readElement(field, reader, wire, budget, depth);
    if (value !== undefined && !(isZero(value) && field.omitEmpty && !field.pointer)) {
      tree[field.json] = value;
    }
  } else if (field.container === "list") {
    const list = (tree[field.json] ??= []) as unknown[];
    if (field.listMessage) {
      for (const item of readItems(reader.bytes(), budget)) list.push(item);
    } else if (wire === 2 && isVarint(field)) {
      readPacked(list, field, reader.bytes(), budget, depth);
    } else {
      list.push(readElement(field, reader, wire, budget, depth));
    }
  } else {
    const map = (tree[field.json] ??= {}) as Tree;
    budget.charge(1);
    readEntry(map, field, reader.bytes(), budget, depth);
  }
}

const isZero = (value: unknown): boolean => value === "" || value === 0 || value === false;
const isVarint = (field: Field): boolean =>
  field.scalar === "int32" || field.scalar === "int64" || field.scalar === "bool";

function readPacked(
  list: unknown[],
  field: Field,
  bytes: Uint8Array,
  budget: ValueBudget,
  depth: number,
): void {
  const reader = new Reader(bytes);
  while (!reader.done) list.push(readElement(field, reader, 0, budget, depth));
}

function readItems(bytes: Uint8Array, budget: ValueBudget): string[] {
  const reader = new Reader(bytes);
  const items: string[] = [];
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    budget.charge(1);
    if (tag === 0x0a) {
      items.push(reader.text());
    } else {
      reader.skip(tag);
    }
  }
  return items;
}

function readEntry(
  map: Tree,
  field: Field,
  bytes: Uint8Array,
  budget: ValueBudget,
  depth: number,
): void {
  const reader = new Reader(bytes);
  let key = "";
  let value: unknown;
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      key = reader.text();
    } else if (tag >>> 3 === 2) {
      value =
        field.container === "map-of-lists"
          ? readItems(reader.bytes(), budget)
          : readElement(field, reader, tag & 7, budget, depth);
    } else {
      reader.skip(tag);
    }
  }
  value ??= field.ref !== undefined ? {} : field.container === "map-of-lists" ? [] : "";
  // "__proto__" can be a key
  Object.defineProperty(map, key, { value, writable: true, enumerable: true, configurable: true });
}

function readElement(
  field: Field,
  reader: Reader,
  wire: number,
  budget: ValueBudget,
  depth: number,
): unknown {
  budget.charge(1);
  if (field.ref !== undefined) {
    return decodeMessage(getStruct(field.ref), reader.bytes(), budget, depth + 1);
  }

  switch (field.scalar) {
    case "string":
      return reader.text();
    case "bool":
      return reader.bool();
    case "int32":
      return reader.int();
    case "int64":
      return reader.long();
    case "float64":
      return wire === 1 ? reader.double() : reader.int();
    case "bytes":
      return toBase64(reader.bytes());
    case "quantity":
      return firstText(reader.bytes()) || undefined;
    case "intstr":
      return readIntOrString(reader.bytes());
    case "time":
      return readTime(reader.bytes(), rfc3339);
    case "microtime":
      return readTime(reader.bytes(), rfc3339Micro);
    case "duration":
      return formatDurationNanos(readNumbers(reader.bytes()).get(1) ?? 0);
    case "schemaOrArray":
    case "schemaOrBool":
    case "schemaOrStrings":
      return decodeSchemaUnion(field.scalar, reader.bytes(), (type, bytes) => {
        budget.charge(1);
        return decodeMessage(type, bytes, budget, depth + 1);
      });
    case "raw":
    case "json":
    case "fields":
      return readRaw(reader.bytes(), budget);
  }
}

/** Returns field 1 of a message as a string. */
function firstText(bytes: Uint8Array): string {
  const reader = new Reader(bytes);
  let text = "";
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x0a) {
      text = reader.text();
    } else {
      reader.skip(tag);
    }
  }
  return text;
}

function readRaw(bytes: Uint8Array, budget: ValueBudget): unknown {
  const text = firstText(bytes);
  return text === "" ? undefined : parseJson(text, budget);
}

function readNumbers(bytes: Uint8Array): Map<number, number> {
  const reader = new Reader(bytes);
  const numbers = new Map<number, number>();
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if ((tag & 7) === 0) {
      numbers.set(tag >>> 3, reader.int());
    } else {
      reader.skip(tag);
    }
  }
  return numbers;
}

function readTime(bytes: Uint8Array, format: (timeMs: number) => string): string | undefined {
  if (bytes.length === 0) return undefined;
  const numbers = readNumbers(bytes);
  const seconds = numbers.get(1) ?? 0;
  if (seconds === ZERO_TIME_SECONDS) return undefined;
  const timeMs = seconds * 1000 + (numbers.get(2) ?? 0) / 1e6;
  if (!(Math.abs(timeMs) <= 8.64e15)) throw new DecodeError("proto: time out of range");
  return format(timeMs);
}

function readIntOrString(bytes: Uint8Array): number | string {
  const reader = new Reader(bytes);
  let isText = false;
  let number = 0;
  let text = "";
  for (let tag = reader.tag(); tag !== 0; tag = reader.tag()) {
    if (tag === 0x08) {
      isText = reader.int() === 1;
    } else if (tag === 0x10) {
      number = reader.int();
    } else if (tag === 0x1a) {
      text = reader.text();
    } else {
      reader.skip(tag);
    }
  }
  return isText ? text : number;
}
