/**
 * The types that the checker uses. `maxSize` limits the size that cost estimates assume
 * (cost/estimate.ts): the number of characters, bytes, elements or entries.
 */

export type CelType =
  /** A `nullable` type is checked like any other, but its values may be null at run time. */
  | { kind: "simple"; name: SimpleName; maxSize?: number; nullable?: true }
  | { kind: "list"; element: CelType; unordered?: boolean; maxSize?: number }
  // With `sizedFields`, estimates know the size of `map.key`, too, and not only the size of
  // `map["key"]`.
  | { kind: "map"; key: CelType; value: CelType; maxSize?: number; sizedFields?: true }
  | ObjectType
  | { kind: "optional"; value: CelType }
  /** A type that a library defines, such as Quantity or URL. */
  | { kind: "opaque"; name: string }
  /** A type variable in a signature, such as A or B. */
  | { kind: "param"; name: string };

type SimpleName =
  | "dyn"
  | "bool"
  | "int"
  | "uint"
  | "double"
  | "string"
  | "bytes"
  | "null_type"
  | "timestamp"
  | "duration"
  | "type";

export interface ObjectType {
  kind: "object";
  name: string;
  /** Tells types apart that have the same name, such as the objects of a schema. */
  origin?: object;
  /**
   * Finds a field by its name in expressions. This is a function because types may contain
   * themselves.
   */
  field(name: string): FieldType | undefined;
}

export interface FieldType {
  type: CelType;
  /** The name of the field in JSON. */
  json: string;
  /**
   * The value of an absent field. It is used for built-in types, since the defaults of schemas have
   * been applied before.
   */
  absent?: unknown;
  /** Whether a field that is null counts as absent, as in custom resources. */
  nullIsAbsent?: true;
}

type Simple = Extract<CelType, { kind: "simple" }>;
/** The types whose values have a size. */
type Sized = Extract<CelType, { maxSize?: number }>;
const simple = (name: SimpleName): Simple => ({ kind: "simple", name });

export const DYN = simple("dyn");
/**
 * The type of values that nothing is known about yet, such as the elements of []. Unlike DYN, it
 * gives way to any other type.
 */
export const OPEN = simple("dyn");
export const BOOL = simple("bool");
export const INT = simple("int");
export const UINT = simple("uint");
export const DOUBLE = simple("double");
export const STRING = simple("string");
export const BYTES = simple("bytes");
export const NULL = simple("null_type");
export const TIMESTAMP = simple("timestamp");
export const DURATION = simple("duration");
export const TYPE = simple("type");

export const createListType = (element: CelType, unordered = false): Sized => ({
  kind: "list",
  element,
  ...(unordered ? { unordered } : {}),
});
export const createMapType = (key: CelType, value: CelType): Sized => ({ kind: "map", key, value });
/** Returns the same type with a limit for the size of its values. */
export const atMost = <T extends Sized>(type: T, maxSize: number): T => ({ ...type, maxSize });
export const createOptionalType = (value: CelType): CelType => ({ kind: "optional", value });
export const opaque = (name: string): CelType => ({ kind: "opaque", name });

/** Returns an object type with fixed fields, which have the same names in JSON. */
export function objectType(name: string, fields: Record<string, CelType>): ObjectType {
  return {
    kind: "object",
    name,
    field: (field) => {
      const type = Object.hasOwn(fields, field) ? fields[field] : undefined;
      return type && { type, json: field };
    },
  };
}

export const isDyn = (type: CelType): boolean => type.kind === "simple" && type.name === "dyn";

const typeSizes = new WeakMap<CelType, number>();

/**
 * Returns the number of parts that a type has when it is written out. Each `map(x, {x: x})` doubles
 * it.
 */
export function typeSize(type: CelType): number {
  if (type.kind !== "list" && type.kind !== "map" && type.kind !== "optional") return 1;
  let size = typeSizes.get(type);
  if (size === undefined) {
    size =
      1 +
      typeSize(type.kind === "list" ? type.element : type.value) +
      (type.kind === "map" ? typeSize(type.key) : 0);
    typeSizes.set(type, size);
  }
  return size;
}

export function typeText(type: CelType): string {
  switch (type.kind) {
    case "simple":
      if (type.name === "null_type") return "null";
      return type.name === "timestamp" || type.name === "duration"
        ? `google.protobuf.${type.name === "timestamp" ? "Timestamp" : "Duration"}`
        : type.name;
    case "list":
      return `list(${typeText(type.element)})`;
    case "map":
      return `map(${typeText(type.key)}, ${typeText(type.value)})`;
    case "optional":
      return `optional_type(${typeText(type.value)})`;
    default:
      return type.name;
  }
}

/** The types that a signature's type variables stand for. */
export type Bindings = Map<string, CelType>;

/**
 * Tells whether a value of the type `given` may be used where `expected` is expected, and binds the
 * type variables in `expected`. dyn is assignable to anything.
 */
export function assignable(expected: CelType, given: CelType, bindings: Bindings): boolean {
  if (expected.kind === "param") {
    const bound = bindings.get(expected.name) ?? OPEN;
    if (!assignable(bound, given, bindings)) return false;
    bindings.set(expected.name, commonType(bound, given));
    return true;
  }

  if (isDyn(expected) || isDyn(given)) return true;
  if (isNull(given)) return isNull(expected) || !SCALARS.has(getTypeName(expected));
  if (isNull(expected)) return !SCALARS.has(getTypeName(given));
  if (expected.kind !== given.kind) {
    // An object can be used as a map if the map's values may have any type.
    return expected.kind === "map" && given.kind === "object" && isDyn(expected.value);
  }

  switch (expected.kind) {
    case "list":
      return assignable(expected.element, (given as typeof expected).element, bindings);
    case "optional":
      return assignable(expected.value, (given as typeof expected).value, bindings);
    case "map":
      return (
        assignable(expected.key, (given as typeof expected).key, bindings) &&
        assignable(expected.value, (given as typeof expected).value, bindings)
      );
    case "object":
      return (
        expected.name === (given as ObjectType).name &&
        expected.origin === (given as ObjectType).origin
      );
    default:
      return expected.name === (given as typeof expected).name;
  }
}

/** Returns the type that covers two mutually assignable types. */
function commonType(a: CelType, b: CelType): CelType {
  if (a === OPEN || b === OPEN) return a === OPEN ? b : a;
  if (isDyn(a) || isDyn(b)) return DYN;
  if (a.kind === "list" && b.kind === "list") {
    return createListType(commonType(a.element, b.element));
  }
  if (a.kind === "map" && b.kind === "map") {
    return createMapType(commonType(a.key, b.key), commonType(a.value, b.value));
  }
  if (a.kind === "optional" && b.kind === "optional") {
    return createOptionalType(commonType(a.value, b.value));
  }
  return isNull(a) || (b.kind === "simple" && b.nullable) ? b : a;
}

/**
 * Tells whether two mutually assignable types have dyn and null in the same places. Only then can a
 * literal mix them.
 */
export function areAlike(a: CelType, b: CelType): boolean {
  if (a === OPEN || b === OPEN) return true;
  if (a.kind === "list" && b.kind === "list") return areAlike(a.element, b.element);
  if (a.kind === "map" && b.kind === "map") {
    return areAlike(a.key, b.key) && areAlike(a.value, b.value);
  }
  if (a.kind === "optional" && b.kind === "optional") return areAlike(a.value, b.value);
  return isDyn(a) === isDyn(b) && isNull(a) === isNull(b);
}

const SCALARS = new Set<string>([
  "bool",
  "int",
  "uint",
  "double",
  "string",
  "bytes",
  "type",
  "list",
  "map",
]);
const getTypeName = (type: CelType): string => ("name" in type ? type.name : type.kind);
const isNull = (type: CelType): boolean => type.kind === "simple" && type.name === "null_type";

export function substitute(type: CelType, bindings: Bindings): CelType {
  switch (type.kind) {
    case "param":
      return bindings.get(type.name) ?? OPEN;
    case "list":
      return createListType(substitute(type.element, bindings));
    case "map":
      return createMapType(substitute(type.key, bindings), substitute(type.value, bindings));
    case "optional":
      return createOptionalType(substitute(type.value, bindings));
    default:
      return type;
  }
}
