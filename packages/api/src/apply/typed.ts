/**
 * Determines which values server-side apply treats as atomic, and which are granular and can have
 * several managers.
 */
import type { ResourceDefinition } from "../definition.ts";
import { isObject } from "../schema/conform.ts";
import {
  type Field,
  findStruct,
  getStruct,
  getZero,
  type Scalar,
  type StructType,
} from "../schema/schema.ts";
import type { ScalarShape, Shape } from "../schema/shape.ts";
import { unsetNulls as listUnsetNulls, unsetValue } from "../schema/unset.ts";
import { isEmptySet } from "./field-set.ts";

const SCALARS: Partial<Record<Scalar, ScalarShape>> = {
  string: "string",
  bytes: "string",
  duration: "string",
  bool: "boolean",
  int32: "numeric",
  int64: "numeric",
  float64: "numeric",
};
/** Any JSON value, as in ControllerRevision.data. It has one owner. */
const RAW: Shape = { kind: "any", atomic: true };
const isRaw = (scalar: Scalar) =>
  scalar === "raw" || scalar === "json" || scalar.startsWith("schemaOr");
/** The field set of a manager, which a template's metadata can have, too. It must be an object. */
const FIELD_SET: Shape = { kind: "map", item: RAW, atomic: true };

/** Fields never change, so each gets its shape once. */
const shapes = new WeakMap<Field, Shape>();

export function getShape(field: Field): Shape {
  let shape = shapes.get(field);
  if (!shape) {
    shape = makeShape(field);
    shapes.set(field, shape);
  }
  return shape;
}

function makeShape(field: Field): Shape {
  const type = field.ref === undefined ? undefined : findStruct(field.ref);
  const item = elementShape(field, type);
  switch (field.container) {
    case "map":
      return { kind: "map", item, atomic: field.structType === "atomic" };
    case "map-of-lists":
      return { kind: "map", item: { kind: "list", item }, atomic: field.structType === "atomic" };
    case "list":
      if (field.listType === "set") return { kind: "set", item };
      if (field.listType !== "map" || !type) return { kind: "list", item };
      return {
        kind: "list-map",
        item,
        keys: field.listMapKeys,
        findDefault: (key) => keyDefault(type.fields.get(key)),
      };
    default:
      return item.kind === "struct" && field.structType
        ? { ...item, atomic: field.structType === "atomic" }
        : item;
  }
}

/**
 * Returns the default of a list item's key field. A required key that is missing counts as empty,
 * since upstream's OpenAPI document gives it that default.
 */
const keyDefault = (field: Field | undefined): unknown =>
  field && (field.defaultValue ?? (field.omitEmpty ? undefined : getZero(field)));

function elementShape({ scalar }: Field, type: StructType | undefined): Shape {
  if (type) return { kind: "struct", type, atomic: type.atomic };
  if (scalar === "fields") return FIELD_SET;
  return scalar === undefined || isRaw(scalar)
    ? RAW
    : { kind: "scalar", type: SCALARS[scalar] ?? "untyped" };
}

const kinds = new WeakMap<StructType, Shape>();

export function kindShape(def: ResourceDefinition): Shape {
  if (def.custom) return def.custom.shape;
  const type = getStruct(def.schema);
  let shape = kinds.get(type);
  if (!shape) {
    shape = { kind: "struct", type, atomic: false };
    kinds.set(type, shape);
  }
  return shape;
}

/** Returns the shape of metadata. It is the same in all kinds, also in custom ones. */
export const metadataShape = (): Shape => ({
  kind: "struct",
  type: getStruct("meta/v1.ObjectMeta"),
  atomic: false,
});

/** Returns the shape of a member, or undefined if the schema has no such member. */
export function memberShape(shape: Shape, name: string): Shape | undefined {
  switch (shape.kind) {
    case "struct": {
      const field = shape.type.fields.get(name);
      return field && getShape(field);
    }
    case "custom":
      return shape.member(name);
    case "map":
      return shape.item;
    default:
      return shape.kind === "any" ? shape : undefined;
  }
}

/**
 * Returns whether the schema declares the member by its name. Members of maps have names that users
 * chose.
 */
export function isNamed(shape: Shape, name: string): boolean {
  if (shape.kind === "struct") return shape.type.fields.has(name);
  return shape.kind === "custom" && shape.named(name);
}

/** Returns whether the value is atomic. */
export function isAtomic(shape: Shape, value: unknown): boolean {
  if (shape.kind === "scalar" || shape.kind === "list") return true;
  if (shape.kind === "set" || shape.kind === "list-map") return false;
  return shape.atomic || (shape.kind === "any" && value !== undefined && !isObject(value));
}

/**
 * Returns a field of a stored object. If it is absent, returns the zero value that Go serializes,
 * or undefined if Go omits it (pointers and omitempty). Such a value has no owner until it is
 * changed.
 */
export function getMember(shape: Shape, value: unknown, name: string): unknown {
  if (!isObject(value)) return undefined;
  if (value[name] !== undefined) return value[name];
  if (shape.kind === "custom") return name === "metadata" ? {} : undefined;
  const field = shape.kind === "struct" ? shape.type.fields.get(name) : undefined;
  return field && unsetValue(field);
}

/** Returns the names of the fields that Go serializes as null when unset. */
export const unsetNulls = (shape: Shape): readonly string[] =>
  shape.kind === "struct" ? listUnsetNulls(shape.type) : [];

/**
 * Returns whether a list or object is empty. Apply then treats it as a leaf, so that it can have an
 * owner.
 */
export function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  if (Array.isArray(value)) return value.length === 0;
  return isObject(value) && isEmptySet(value as never);
}

/**
 * Returns the path element of a list item, such as `k:{"containerPort":80,"protocol":"TCP"}`. Keys
 * are sorted by name, and missing ones get their defaults.
 */
export function itemElement(shape: Shape, item: unknown): string {
  if (shape.kind !== "list-map") return `v:${JSON.stringify(item)}`;
  const keys: Record<string, unknown> = {};
  for (const key of [...shape.keys].sort()) {
    const value = isObject(item) && item[key] !== undefined ? item[key] : shape.findDefault(key);
    if (value !== undefined) keys[key] = value;
  }
  return `k:${JSON.stringify(keys)}`;
}

/** Returns the shape of the items of a list whose items have different owners. */
export const itemShape = (shape: Shape): Shape =>
  shape.kind === "list-map" || shape.kind === "set" ? shape.item : shape;
