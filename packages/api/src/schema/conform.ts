/**
 * Turns a parsed JSON tree into an object of a schema type, in place:
 * - A wrong type is an error with the message of Go's decoder.
 * - Unknown fields are removed, and their names are returned.
 * - Nulls and zero values that upstream wouldn't write are removed.
 * - Quantities and times get their canonical form.
 * - Struct fields that upstream always writes are added.
 */

import { toBase64 } from "@flotilla/base";
import { MAX_DEPTH, MAX_LIST_ITEMS, MAX_PROBLEMS, tooLarge } from "../limits.ts";
import { roundedToMilli } from "../quantity.ts";
import {
  recordDisabledField,
  recordEmpty,
  recordNullBytes,
  recordUnsetQuantity,
} from "./as-sent.ts";
import { checkScalar, MISMATCH, ScalarError } from "./scalars.ts";
import {
  type Field,
  getStruct,
  getZero,
  goElementName,
  goTypeName,
  isSchemaUnion,
  JSON_SCHEMA,
  type StructType,
} from "./schema.ts";

/**
 * Thrown when a body can't be an object of this kind. The message begins with
 * `json: cannot unmarshal …`.
 */
export class DecodeError extends Error {
  override name = "DecodeError";
}

export interface ConformResult {
  /** Paths of unknown fields such as `spec.containers[0].foo`, in document order. */
  unknown: string[];
  /** The number of keys in all objects. If the source has more, it has duplicates. */
  keys: number;
}

/** Longer paths are truncated in messages. */
const MAX_PATH_CHARS = 2_048;

type Tree = Record<string, unknown>;

/**
 * Checks a decoded tree against the schema of its type, and normalizes it in place.
 * @param converted whether the tree is the result of a strategic merge or an apply. Upstream
 *   converts such a tree instead of decoding it, which truncates integers that overflow 32 bits.
 */
export function conform(type: StructType, value: unknown, converted = false): ConformResult {
  const walk = new Walk(converted);
  if (!isObject(value)) {
    throw new DecodeError(
      `json: cannot unmarshal ${jsonType(value, type.bare)} into Go value of type v1.${type.bare}`,
    );
  }
  walk.struct(type, value);
  if (walk.mismatched) throw walk.mismatched;
  return walk;
}

class Walk implements ConformResult {
  readonly unknown: string[] = [];
  keys = 0;
  /** The error about the first value of a wrong type. */
  mismatched: DecodeError | undefined;
  /**
   * Path of the value that is being checked: field names, map keys, and list indices as numbers.
   */
  private readonly path: (string | number)[] = [];
  /** The same path for messages of Go's decoder, which has only names of fields. */
  private readonly fields: string[] = [];
  private readonly converted: boolean;
  private listItems = 0;

  constructor(converted: boolean) {
    this.converted = converted;
  }

  struct(type: StructType, tree: Tree): void {
    if (this.path.length > MAX_DEPTH) throw new DecodeError("exceeded max depth");

    for (const key of Object.keys(tree)) {
      this.keys++;
      const field = type.fields.get(key);
      this.path.push(key);

      if (!field) {
        this.countKeys(tree[key]);
        if (this.unknown.length < MAX_PROBLEMS) this.unknown.push(pathText(this.path));
        delete tree[key];
      } else {
        const depth = this.fields.length;
        if (field.within.length > 0) this.fields.push(...field.within);
        this.fields.push(key);
        const value = this.value(type, field, tree[key]);
        this.fields.length = depth;

        if (value === undefined || field.featureDisabled) {
          if (value !== undefined) {
            recordDisabledField(tree, key, value);
          } else if (isSentEmpty(field, tree[key])) {
            recordEmpty(tree, key, tree[key]);
          }
          delete tree[key];
        } else {
          tree[key] = value;
        }
      }

      this.path.pop();
    }

    fillAlways(type, tree);
  }

  private value(type: StructType, field: Field, value: unknown): unknown {
    if (value === null) return undefined;
    switch (field.container) {
      case "one":
        return this.one(type, field, value);
      case "list":
        return this.list(type, field, value);
      case "map":
      case "map-of-lists":
        return this.map(type, field, value);
    }
  }

  private one(type: StructType, field: Field, value: unknown): unknown {
    const element = this.element(type, field, value);
    if (field.scalar === "schemaOrArray" && holdsNoSchema(element)) return undefined;
    const droppable = field.omitEmpty && !field.pointer && field.scalar !== undefined;
    return droppable && (element === "" || element === 0 || element === false)
      ? undefined
      : element;
  }

  private list(type: StructType, field: Field, value: unknown): unknown {
    if (!Array.isArray(value)) {
      return this.recordError(() => this.mismatch(type, value, goTypeName(field)));
    }
    // An empty metadata.managedFields of the object itself stays, because clients reset the
    // managers with it (apply/index.ts).
    // Its path is longer in templates, and shorter in custom resources, for which upstream drops
    // the empty list, too.
    const resets = field.json === "managedFields" && this.path.length === 2;
    if (value.length === 0 && field.omitEmpty && !field.pointer && !resets) return undefined;
    if (field.ref !== undefined) this.listItems += value.length;
    if (this.listItems > MAX_LIST_ITEMS) {
      throw tooLarge(`limit is ${MAX_LIST_ITEMS} objects in lists`);
    }
    for (let index = 0; index < value.length; index++) {
      this.path.push(index);
      value[index] =
        value[index] === null ? emptyElement(field) : this.element(type, field, value[index]);
      this.path.pop();
    }
    return value;
  }

  private map(type: StructType, field: Field, value: unknown): unknown {
    if (!isObject(value)) {
      return this.recordError(() => this.mismatch(type, value, goTypeName(field)));
    }
    const rounds = field.scalar === "quantity" && type.name.startsWith("core/v1.");
    const keys = Object.keys(value);
    if (keys.length === 0 && field.omitEmpty && !field.pointer) return undefined;
    this.keys += keys.length;
    for (const key of keys) {
      this.path.push(key);
      const entry = value[key];
      if (entry === null && field.scalar === "bytes") recordNullBytes(value, key);
      if (entry === null && field.scalar === "quantity") recordUnsetQuantity(value);
      if (field.container === "map-of-lists") {
        value[key] =
          entry === null
            ? []
            : this.list(type, { ...field, container: "list", omitEmpty: false }, entry);
      } else {
        value[key] = entry === null ? emptyElement(field) : this.element(type, field, entry);
      }
      if (rounds) value[key] = roundedToMilli(value[key] as string);
      this.path.pop();
    }
    return value;
  }

  private element(type: StructType, field: Field, value: unknown): unknown {
    if (field.ref !== undefined) {
      if (!isObject(value)) {
        return this.recordError(() => this.mismatch(type, value, goElementName(field)));
      }
      this.struct(getStruct(field.ref), value);
      return value;
    }

    // An error in a bytes field doesn't replace an earlier one, so skip the check.
    if (field.scalar === "bytes" && this.mismatched) return undefined;
    if (field.scalar === "bytes" && Array.isArray(value)) return this.bytes(type, value);
    if (field.scalar === "raw" || field.scalar === "json" || field.scalar === "fields") {
      this.countKeys(value);
    }

    try {
      const truncate =
        this.converted &&
        field.scalar === "int32" &&
        (typeof value === "bigint" || Number.isInteger(value));
      const checked = checkScalar(
        field.scalar!,
        truncate ? Number(BigInt.asIntN(32, BigInt(value as number))) : value,
      );

      if (checked === MISMATCH) {
        if (field.scalar === "schemaOrBool") {
          throw new DecodeError("boolean or JSON schema expected");
        }
        const error = () =>
          this.mismatch(
            type,
            value,
            goElementName(field),
            this.converted && hasCustomUnmarshaler(field),
          );
        if (hasCustomUnmarshaler(field)) throw error();
        return this.recordError(error);
      }

      if (isSchemaUnion(field.scalar)) this.union(type, field, checked);
      return checked;
    } catch (error) {
      if (!(error instanceof ScalarError)) throw error;
      const decodeError = () => new DecodeError(error.message);
      if (field.scalar === "bytes") return this.recordError(decodeError);
      throw decodeError();
    }
  }

  /** Converts a list of numbers to base64, because Go also reads bytes from such a list. */
  private bytes(type: StructType, values: readonly unknown[]): unknown {
    const bytes = values.map((value) => value ?? 0);
    const wrong = bytes.find(
      (value) => !Number.isInteger(value) || (value as number) < 0 || (value as number) > 255,
    );
    if (wrong !== undefined) return this.recordError(() => this.mismatch(type, wrong, "uint8"));
    return toBase64(Uint8Array.from(bytes as number[]));
  }

  /**
   * Records a type error. Go's decoder continues after one, and an error from a custom unmarshaler,
   * such as Quantity's, takes precedence. Its converter stops immediately.
   * @param error is only called for the first one, because capturing a stack trace for each of
   *   250,000 values takes seconds
   */
  private recordError(error: () => DecodeError): undefined {
    if (this.converted) throw error();
    this.mismatched ??= error();
  }

  /**
   * Checks the JSON schema in a union, or its list of schemas or names. Upstream doesn't report
   * unknown fields in these schemas.
   */
  private union(type: StructType, { scalar }: Field, value: unknown): void {
    const reported = this.unknown.length;
    const earlier = this.mismatched;
    this.mismatched = undefined;
    const schema = getStruct(JSON_SCHEMA);
    if (isObject(value)) this.struct(schema, value);
    const holdsNames = scalar === "schemaOrStrings";
    for (const [index, sent] of Array.isArray(value) ? value.entries() : []) {
      const item = sent ?? (holdsNames ? "" : {});
      const fits = holdsNames ? typeof item === "string" : isObject(item);
      if (!fits) {
        this.recordError(() =>
          this.mismatch(type, item, holdsNames ? "string" : "v1.JSONSchemaProps"),
        );
      } else if (isObject(item)) {
        this.struct(schema, item);
      }
      (value as unknown[])[index] = item;
    }
    // A union has a custom unmarshaler, so a type error in it aborts decoding immediately.
    if (this.mismatched) throw this.mismatched;
    this.mismatched = earlier;
    this.unknown.length = reported;
  }

  /** Counts the members of a value that the schema does not describe. */
  private countKeys(value: unknown, depth = this.path.length): void {
    // A JSON patch can nest values more deeply than its own text.
    if (depth > MAX_DEPTH) throw new DecodeError("exceeded max depth");
    if (Array.isArray(value)) {
      for (const item of value) this.countKeys(item, depth + 1);
    } else if (isObject(value)) {
      for (const key in value) {
        this.keys++;
        this.countKeys(value[key], depth + 1);
      }
    }
  }

  private mismatch(
    type: StructType,
    value: unknown,
    requested: string,
    withoutField = false,
  ): DecodeError {
    const target = withoutField ? "value" : `struct field ${type.bare}.${this.fields.join(".")}`;
    return new DecodeError(
      `json: cannot unmarshal ${jsonType(value, requested)} into Go ${target} of type ${requested}`,
    );
  }
}

/** Types with a custom unmarshaler. Quantities and JSON schemas have one too. */
const CUSTOM_UNMARSHALERS: readonly unknown[] = ["intstr", "time", "microtime", "duration"];
const hasCustomUnmarshaler = ({ scalar }: Field): boolean => CUSTOM_UNMARSHALERS.includes(scalar);

/** Returns the value that Go decodes a null item to. */
function emptyElement(field: Field): unknown {
  if (field.ref !== undefined) return emptyStruct(getStruct(field.ref));
  if (field.scalar === "bytes") return "";
  return getZero(field) ?? null;
}

/** Adds the fields that upstream always writes, because readers of the object rely on them. */
function fillAlways(type: StructType, tree: Tree): void {
  for (const field of type.always) {
    if (tree[field.json] !== undefined) continue;
    tree[field.json] = field.ref === undefined ? getZero(field) : emptyStruct(getStruct(field.ref));
    if (field.scalar === "quantity") recordUnsetQuantity(tree);
  }
}

/** Returns a struct as Go writes it if no field has been set. */
export function emptyStruct(type: StructType): Tree {
  const tree: Tree = {};
  fillAlways(type, tree);
  return tree;
}

/** Returns whether a value that is left out of the object was there for upstream's validation. */
function isSentEmpty({ scalar }: Field, sent: unknown): boolean {
  return (
    isEmptyContainer(sent) ||
    (scalar === "bytes" && sent === "") ||
    (scalar === "schemaOrArray" && sent !== null)
  );
}

const holdsNoSchema = (items: unknown): boolean =>
  items === null || (Array.isArray(items) && items.length === 0);

function isEmptyContainer(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  for (const _ in value) return false;
  return true;
}

export function isObject(value: unknown): value is Tree {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Returns the type of a JSON value as Go's UnmarshalTypeError names it. */
function jsonType(value: unknown, requested: string): string {
  if (Array.isArray(value)) return "array";
  if (typeof value === "number" || typeof value === "bigint") {
    return /^u?int/.test(requested) ? `number ${value}` : "number";
  }
  if (typeof value === "boolean") return "bool";
  return value === null ? "null" : typeof value;
}

/** Joins a path: ["spec", "containers", 0, "foo"] becomes "spec.containers[0].foo". */
export function pathText(path: readonly (string | number)[]): string {
  let text = "";
  for (const part of path) {
    const name = typeof part === "number" ? `[${part}]` : part.slice(0, MAX_PATH_CHARS + 1);
    text += typeof part === "number" || text === "" ? name : `.${name}`;
    if (text.length > MAX_PATH_CHARS) return `${text.slice(0, MAX_PATH_CHARS)}...`;
  }
  return text;
}
