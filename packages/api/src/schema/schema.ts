/**
 * The built-in types with their field names, protobuf numbers, merge keys and list types, as
 * generated from packages/api/schema. A type is compiled when it is first needed, so that processes
 * don't pay for types that they never use.
 */
import { assert, readJson } from "@flotilla/base";
import { PACKAGES } from "./gen/index.ts";

export type Scalar =
  | "string"
  | "bool"
  | "int32"
  | "int64"
  | "float64"
  | "bytes"
  | "quantity"
  | "intstr"
  | "time"
  | "microtime"
  | "duration"
  /** Any JSON value (runtime.RawExtension). */
  | "raw"
  /** Any JSON value, but null only inside lists (JSON in apiextensions). */
  | "json"
  /** A set of field paths (metav1.FieldsV1). */
  | "fields"
  /**
   * Either a JSON schema or a value of another type, which is a list of schemas, a boolean, or a
   * list of strings. The types in apiextensions are called JSONSchemaPropsOr….
   */
  | SchemaUnion;

export type SchemaUnion = "schemaOrArray" | "schemaOrBool" | "schemaOrStrings";

/** The type of the schemas in every SchemaUnion. */
export const JSON_SCHEMA = "apiextensions/v1.JSONSchemaProps";

export const isSchemaUnion = (scalar: Scalar | undefined): scalar is SchemaUnion =>
  scalar?.startsWith("schemaOr") ?? false;

export type Container = "one" | "list" | "map" | "map-of-lists";

export interface Field {
  readonly json: string;
  readonly container: Container;
  readonly scalar: Scalar | undefined;
  /**
   * Full name of the field's struct type, such as "core/v1.PodSpec". Undefined if the type is not a
   * struct.
   */
  readonly ref: string | undefined;
  readonly proto: number;
  /**
   * Whether the parent has the fields of this struct in JSON (Go's `inline`). In protobuf it is a
   * message of its own.
   */
  readonly inline: boolean;
  /**
   * The names of the inlined structs through which a struct has this field, outer ones first.
   * Messages of Go's decoder contain them.
   */
  readonly within: readonly string[];
  /** Whether clients may leave out the field. */
  readonly optional: boolean;
  /**
   * Whether the field has Go's omitempty: zero values are not written, except for pointers. Some
   * optional fields lack it.
   */
  readonly omitEmpty: boolean;
  /**
   * Whether the field's feature gate is disabled by default in this version of Kubernetes. If so,
   * the field is dropped silently.
   */
  readonly featureDisabled: boolean;
  readonly pointer: boolean;
  /**
   * The type's own name, such as "core/v1.Protocol". Messages show it, and OpenAPI lists its enum
   * values.
   */
  readonly alias: string | undefined;
  /** Whether the list is a message {items = 1} of its own in protobuf. */
  readonly listMessage: boolean;
  readonly patchStrategies: readonly string[];
  readonly patchMergeKey: string | undefined;
  /**
   * How server-side apply merges the field. By default lists are atomic, and structs and maps are
   * granular.
   */
  readonly listType: "atomic" | "set" | "map" | undefined;
  readonly listMapKeys: readonly string[];
  readonly structType: "atomic" | "granular" | undefined;
  readonly defaultValue: unknown;
}

export interface StructType {
  /** The full name, such as "core/v1.PodSpec". */
  readonly name: string;
  /** The name without its package, such as "PodSpec". */
  readonly bare: string;
  /** All fields by their JSON names, including the fields of inlined structs. */
  readonly fields: ReadonlyMap<string, Field>;
  /**
   * The fields as they are declared, with each inlined struct as one field. This is the layout in
   * protobuf.
   */
  readonly declaredFields: readonly Field[];
  /** Fields that are always present in JSON, even if they have their zero value. */
  readonly always: readonly Field[];
  /** Whether server-side apply treats the struct as a single value. */
  readonly atomic: boolean;
}

interface Extra {
  in?: 1;
  o?: 1;
  w?: 1;
  x?: 1;
  p?: 1;
  m?: 1;
  a?: string;
  ps?: string;
  pk?: string;
  lt?: "atomic" | "set" | "map";
  lk?: string[];
  st?: "atomic" | "granular";
  d?: string;
}
type Raw = [json: string, type: string, proto: number, extra?: Extra];
interface Package {
  types: Record<string, Raw[]>;
  enums: Record<string, string[]>;
  /**
   * Atomic structs, such as references and selectors, whose fields have no meaning on their own.
   */
  atomic: string[];
}

const packages = new Map<string, Package>();
const compiled = new Map<string, StructType>();

function loadPackage(name: string): Package | undefined {
  let found = packages.get(name);
  if (found) return found;
  const source = Object.hasOwn(PACKAGES, name) ? PACKAGES[name] : undefined;
  if (source === undefined) return undefined;
  found = readJson(source) as Package;
  packages.set(name, found);
  return found;
}

function split(full: string): { packageName: string; bare: string } {
  const dot = full.lastIndexOf(".");
  return { packageName: full.slice(0, dot), bare: full.slice(dot + 1) };
}

export function findStruct(full: string): StructType | undefined {
  const cached = compiled.get(full);
  if (cached) return cached;
  const { packageName, bare } = split(full);
  const found = loadPackage(packageName);
  // Names come from clients, so a name such as "constructor" must not find a member that every
  // JavaScript object has.
  const raw = found && Object.hasOwn(found.types, bare) ? found.types[bare] : undefined;
  if (!found || !raw) return undefined;
  const type = build(full, bare, raw.map(toField), found.atomic.includes(bare));
  compiled.set(full, type);
  return type;
}

/** Returns the struct type with this full name, which must exist. */
export function getStruct(full: string): StructType {
  const type = findStruct(full);
  assert(type, `no type ${full} in the schema`);
  return type;
}

/** Returns the known values of a named string type. The list is empty if any value is allowed. */
export function enumValues(alias: string): readonly string[] {
  const { packageName, bare } = split(alias);
  return loadPackage(packageName)?.enums[bare] ?? [];
}

function toField([json, type, proto, extra = {}]: Raw): Field {
  const map = type.startsWith("{}");
  const rest = map ? type.slice(2) : type;
  const list = rest.startsWith("[]");
  const base = list ? rest.slice(2) : rest;
  const isStruct = base.includes(".");

  return {
    json,
    container: map ? (list ? "map-of-lists" : "map") : list ? "list" : "one",
    scalar: isStruct ? undefined : (base as Scalar),
    ref: isStruct ? base : undefined,
    proto,
    inline: extra.in === 1,
    within: [],
    optional: extra.o === 1,
    omitEmpty: extra.o === 1 && extra.w !== 1,
    featureDisabled: extra.x === 1,
    pointer: extra.p === 1,
    alias: extra.a,
    listMessage: extra.m === 1,
    patchStrategies: extra.ps?.split(",") ?? [],
    patchMergeKey: extra.pk,
    listType: extra.lt,
    listMapKeys: extra.lk ?? [],
    structType: extra.st,
    defaultValue: extra.d === undefined ? undefined : readJson(extra.d),
  };
}

function build(name: string, bare: string, declaredFields: Field[], atomic: boolean): StructType {
  const fields = new Map<string, Field>();
  for (const field of declaredFields) {
    if (!field.inline || field.ref === undefined) {
      fields.set(field.json, field);
    } else {
      const { bare, fields: inlined } = getStruct(field.ref);
      for (const inner of inlined.values()) {
        fields.set(inner.json, { ...inner, within: [bare, ...inner.within] });
      }
    }
  }
  const always = [...fields.values()].filter(isAlwaysWritten);
  return { name, bare, fields, declaredFields, always, atomic };
}

/**
 * Returns whether Go always writes the field. It does so for all structs, and a quantity is a
 * struct: `divisor: "0"`.
 */
function isAlwaysWritten(field: Field): boolean {
  if (field.container !== "one" || field.pointer) return false;
  if (field.ref !== undefined || field.scalar === "quantity") return true;
  return !field.omitEmpty && getZero(field) !== undefined;
}

const ZEROS: Partial<Record<Scalar, string | number | boolean>> = {
  string: "",
  bool: false,
  int32: 0,
  int64: 0,
  float64: 0,
  quantity: "0",
  intstr: 0,
};

/**
 * Returns the zero value that Go serializes for an unset scalar, or undefined if it writes null or
 * omits it.
 */
export const getZero = (field: Field): string | number | boolean | undefined =>
  field.scalar && ZEROS[field.scalar];

/**
 * Returns the Go type for upstream's messages: "v1.PodSpec", "[]v1.Container", "map[string]string"
 * or "int32".
 */
export function goTypeName(field: Field): string {
  const element = goElementName(field);
  if (field.container === "one") return element;
  // For strings, the alias is the type of the items. Otherwise it is the type of the whole list or
  // map.
  if (field.alias !== undefined && field.scalar !== "string") return shortName(field.alias);
  if (field.container === "list") {
    return field.listMessage && field.alias !== undefined ? shortName(field.alias) : `[]${element}`;
  }
  return `map[${QUALIFIED_KEYS.has(field.ref) ? "v1.QualifiedName" : "string"}]${element}`;
}

/** What upstream keeps in maps whose keys have a type of their own. */
const QUALIFIED_KEYS = new Set<string | undefined>([
  "resource/v1.DeviceAttribute",
  "resource/v1.DeviceCapacity",
]);

/** Types with a custom unmarshaler are named by the Go type that it expects. */
const GO_NAMES: Partial<Record<Scalar, string>> = {
  bytes: "[]uint8",
  intstr: "int32",
  time: "string",
  microtime: "string",
  duration: "string",
  raw: "runtime.RawExtension",
  json: "v1.JSON",
  fields: "v1.FieldsV1",
  schemaOrArray: "v1.JSONSchemaPropsOrArray",
  schemaOrBool: "v1.JSONSchemaPropsOrBool",
  schemaOrStrings: "v1.JSONSchemaPropsOrStringArray",
};

/** Returns the Go type of a field's items if it is a list or a map, and otherwise its own. */
export function goElementName(field: Field): string {
  if (field.ref !== undefined) return shortName(field.ref);
  if (field.scalar === "string" && field.alias !== undefined) return shortName(field.alias);
  return GO_NAMES[field.scalar!] ?? field.scalar!;
}

/** Returns the name as Go shows it: "core/v1.PodSpec" becomes "v1.PodSpec". */
export function shortName(full: string): string {
  return full.slice(full.indexOf("/") + 1);
}
