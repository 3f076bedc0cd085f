/**
 * Converts JSON to CEL values. Objects and lists are only wrapped, because an expression reads just
 * a few fields of a large object.
 */
import { fromBase64, isInt64, normalizeInt64, toBase64 } from "@flotilla/base";
import { Evaluation } from "./evaluation.ts";
import { formatDuration, formatTimestamp, parseDuration, parseTimestamp } from "./time.ts";
import { type CelType, DYN } from "./types.ts";
import {
  Duration,
  getTypeName,
  ListValue,
  MapValue,
  Opaque,
  Optional,
  Timestamp,
  TypeValue,
  Uint,
  type Value,
} from "./values.ts";

/**
 * Converts JSON to a value of the declared type. Numbers become int or double according to the
 * type. For dyn, integers become int.
 */
export function fromJson(json: unknown, type: CelType = DYN): Value {
  if (json === null || json === undefined) return null;
  switch (typeof json) {
    case "string":
      return textValue(json, type);
    case "boolean":
      return json;
    case "number":
    case "bigint":
      if (type.kind === "simple" && type.name === "double") return Number(json);
      return typeof json === "bigint" || Number.isSafeInteger(json) ? BigInt(json) : json;
    default:
      break;
  }
  if (isValue(json)) return json;
  if (Array.isArray(json)) {
    const typed = type.kind === "list" ? type : undefined;
    return new JsonList(json, typed?.element ?? DYN, typed?.unordered ?? false);
  }
  return new JsonMap(json as Record<string, unknown>, type);
}

function isValue(json: unknown): json is Value {
  return (
    json instanceof MapValue ||
    json instanceof ListValue ||
    json instanceof Opaque ||
    json instanceof Timestamp ||
    json instanceof Duration ||
    json instanceof Optional ||
    json instanceof Uint ||
    json instanceof TypeValue ||
    json instanceof Uint8Array
  );
}

function textValue(text: string, type: CelType): Value {
  if (type.kind !== "simple") return text;
  if (type.name === "timestamp") return parseTimestamp(text);
  if (type.name === "duration") return parseDuration(text);
  if (type.name === "bytes") return fromBase64(text);
  return text;
}

export class JsonList extends ListValue {
  readonly items: readonly unknown[];
  private readonly element: CelType;
  /**
   * True for lists whose x-kubernetes-list-type is set or map. Such lists are equal regardless of
   * their order.
   */
  readonly unordered: boolean;

  constructor(items: readonly unknown[], element: CelType, unordered: boolean) {
    super();
    this.items = items;
    this.element = element;
    this.unordered = unordered;
  }
  override get size(): number {
    return this.items.length;
  }
  override at(index: number): Value {
    return fromJson(this.items[index], this.element);
  }
}

export class JsonMap extends MapValue {
  readonly json: Record<string, unknown>;
  private readonly type: CelType;

  constructor(json: Record<string, unknown>, type: CelType) {
    super();
    this.json = json;
    this.type = type;
  }
  override get size(): number {
    return Object.keys(this.json).length;
  }
  override get(key: Value): Value | undefined {
    if (typeof key !== "string") return undefined;
    const type = this.type;
    if (type.kind === "object") {
      const field = type.field(key);
      if (!field) return Object.hasOwn(this.json, key) ? fromJson(this.json[key]) : undefined;
      const json = Object.hasOwn(this.json, field.json) ? this.json[field.json] : field.absent;
      return json === undefined || (json === null && field.nullIsAbsent)
        ? undefined
        : fromJson(json, field.type);
    }
    if (!Object.hasOwn(this.json, key) || this.json[key] === undefined) return undefined;
    return fromJson(this.json[key], type.kind === "map" ? type.value : DYN);
  }
  override keys(): Iterable<Value> {
    return Object.keys(this.json);
  }
}

/**
 * An object whose fields are computed when they are first read. It holds the variables of an
 * admission policy.
 */
export class LazyObject extends MapValue {
  private readonly fields: ReadonlyMap<string, () => Value>;
  private readonly known = new Map<string, Value>();

  constructor(fields: ReadonlyMap<string, () => Value>) {
    super();
    this.fields = fields;
  }
  override get size(): number {
    return this.fields.size;
  }
  override get(key: Value): Value | undefined {
    if (typeof key !== "string") return undefined;
    let value = this.known.get(key);
    const make = this.fields.get(key);
    if (value === undefined && make) {
      value = make();
      this.known.set(key, value);
    }
    return value;
  }
  override keys(): Iterable<Value> {
    return this.fields.keys();
  }
}

/**
 * Counts the work of writing out a whole value. That can be exponentially more than it cost to
 * build, because a list can contain the same list many times.
 * @throws CostError
 */
export function countWork(value: Value, evaluation: Evaluation): void {
  evaluation.workOnItems(1);
  if (typeof value === "string" || value instanceof Uint8Array) {
    evaluation.work(value.length);
  } else if (value instanceof Optional) {
    countWork(value.value ?? null, evaluation);
  } else if (value instanceof JsonList) {
    countJson(value.items, evaluation);
  } else if (value instanceof JsonMap) {
    countJson(value.json, evaluation);
  } else if (value instanceof ListValue) {
    for (const item of value) countWork(item, evaluation);
  } else if (value instanceof MapValue) {
    for (const key of value.keys()) {
      countWork(key, evaluation);
      countWork(value.get(key) ?? null, evaluation);
    }
  }
}

function countJson(json: unknown, evaluation: Evaluation): void {
  evaluation.workOnItems(1);
  if (typeof json === "string") {
    evaluation.work(json.length);
  } else if (typeof json === "object" && json !== null) {
    for (const member of Object.values(json)) countJson(member, evaluation);
  }
}

/**
 * Converts a value to JSON. Opaque values become the names of their types.
 * @throws CostError if the result would be too large
 */
export function toJson(value: Value): unknown {
  // Wrapped JSON is returned as it is, at no cost.
  if (!(value instanceof JsonList || value instanceof JsonMap)) {
    // Only the evaluation's limit on work matters here, so it needs no variables and no budget.
    countWork(value, new Evaluation([], 0));
  }
  return convert(value);
}

function convert(value: Value): unknown {
  if (
    value === null ||
    typeof value === "string" ||
    typeof value === "boolean" ||
    typeof value === "number"
  ) {
    return value;
  }
  if (typeof value === "bigint") return normalizeInt64(value);
  if (value instanceof Uint) {
    return isInt64(value.value) ? normalizeInt64(value.value) : Number(value.value);
  }
  if (value instanceof Uint8Array) return toBase64(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Optional) return value.value === undefined ? null : convert(value.value);
  if (value instanceof JsonList) return value.items;
  if (value instanceof ListValue) return Array.from(value, convert);
  if (value instanceof JsonMap) return value.json;
  if (value instanceof MapValue) {
    return Object.fromEntries(
      value.pairs().map(([key, item]) => [String(convert(key)), convert(item)]),
    );
  }
  return getTypeName(value);
}
