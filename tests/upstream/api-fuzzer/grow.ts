// Adds fields to objects that their authors didn't use, so that every field of every built-in kind
// is compared at some time.

import { builtinDefinitions } from "@flotilla/api";
import {
  enumValues,
  type Field,
  getStruct,
  isSchemaUnion,
  type SchemaUnion,
  type StructType,
} from "@flotilla/api/schema/schema.ts";
import { type Random, randomInt } from "@flotilla/base";
import type { CreatedObject } from "../../../services/apiserver/src/integration/differential/cases.ts";
import { pick } from "./damage.ts";

export type Tree = Record<string, unknown>;

const DEFINITIONS = builtinDefinitions().all();
const SCHEMAS = new Map(
  DEFINITIONS.map(({ group, version, kind, schema }) => [
    `${group ? `${group}/` : ""}${version}/${kind}`,
    schema,
  ]),
);

/** Returns the type of an object, or undefined if its kind is a custom one. */
export function getSchema({ apiVersion, kind }: CreatedObject): StructType | undefined {
  const schema = SCHEMAS.get(`${apiVersion}/${kind}`);
  return schema === undefined ? undefined : getStruct(schema);
}

/** The fields of metadata that the requests choose themselves. */
const SET_BY_REQUEST = new Set(["name", "namespace", "generateName", "managedFields"]);
export const isChosen = ({ json }: Field, { name }: StructType): boolean =>
  name === "meta/v1.ObjectMeta" && SET_BY_REQUEST.has(json);
/** Values within added values are added only up to this depth. */
const MAX_DEPTH = 4;
const MAX_FIELDS = 3;

const TEXTS = ["a", "a", "a", "a-b", "example.com/a", "/a", "a.b", "", "A b", "1"];
/** What people write into fields with such names. The first pattern that matches counts. */
const TYPICAL_VALUES: readonly [RegExp, readonly unknown[]][] = [
  [/path$/i, ["/a", "a", "/a/../b"]],
  [/^(ip|.*IPs?|address(es)?)$/, ["10.1.2.3", "fd00::1", "a"]],
  [/cidrs?$/i, ["10.1.0.0/16", "10.1.2.3/16", "fd00::/64"]],
  [/^(host|server|.*hostname)$/i, ["a.example.com", "*.example.com", "A_b"]],
  [/url$/i, ["https://a.example.com/b", "http://a", "a"]],
  [/expression$/i, ["true", "object.metadata.name == 'a'", "1 +"]],
  [/^(topologyKey|key)$/, ["kubernetes.io/hostname", "a", "a b"]],
  [/port$/i, [80, 0, 65_536, -1]],
  [/percent/i, [50, 0, 101]],
];
const RESOURCES = ["cpu", "memory", "example.com/a", "ephemeral-storage", "a"];
const KEYS = ["a", "example.com/a", "a b"];
const SCALARS: Record<string, readonly unknown[]> = {
  bool: [true, false],
  int32: [0, 1, 1, 2, 10, 100, -1],
  int64: [0, 1, 1, 30, 1000, -1],
  float64: [0, 0.5, 2],
  bytes: ["YQ==", ""],
  quantity: ["1", "100m", "1Gi", "0", "-1"],
  intstr: [1, "50%", "http", 0, "150%"],
  time: ["2026-01-01T00:00:00Z"],
  microtime: ["2026-01-01T00:00:00.000000Z"],
  duration: ["1h0m0s", "0s"],
  raw: [{ a: 1 }, {}],
  json: [{ a: 1 }, "a", 1],
  fields: [{ "f:a": {} }],
};
const SCHEMA_UNIONS: Record<SchemaUnion, readonly unknown[]> = {
  schemaOrArray: [{ type: "string" }, [{ type: "string" }]],
  schemaOrBool: [true, { type: "string" }],
  schemaOrStrings: [{ type: "string" }, ["a"]],
};

/**
 * Returns a copy with one to three additional fields. Objects of custom kinds are returned as they
 * are.
 */
export function grown<T extends CreatedObject>(object: T, random: Random): T {
  const schema = getSchema(object);
  if (schema === undefined) return object;
  const copy = structuredClone(object);
  for (let count = 1 + randomInt(random, MAX_FIELDS); count > 0; count--) {
    const open = [...structs(copy, schema)].map(({ tree, type }) => ({
      tree,
      missing: missing(tree, type),
    }));
    const places = open.filter((place) => place.missing.length > 0);
    if (places.length === 0) break;
    const { tree, missing: fields } = pick(random, places);
    const field = pick(random, fields);
    tree[field.json] = makeValue(field, random, 1);
  }
  return copy;
}

/**
 * Returns a copy in which one field that isn't an object has another value of the same type. Custom
 * kinds are returned as they are.
 */
export function alterField<T extends CreatedObject>(object: T, random: Random): T {
  const schema = getSchema(object);
  if (schema === undefined) return object;
  const copy = structuredClone(object);
  const places = [...structs(copy, schema)].flatMap(({ tree, type }) =>
    [...type.fields.values()]
      .filter((field) => isPlain(field, type) && field.json in tree)
      .map((field) => ({ tree, field })),
  );
  if (places.length === 0) return copy;
  const { tree, field } = pick(random, places);
  tree[field.json] = makeValue(field, random, 1);
  return copy;
}

/**
 * Returns some fields of the status that objects of this kind have, or nothing for kinds without a
 * status.
 */
export function generateStatus(object: CreatedObject, random: Random): Tree {
  const status = getSchema(object)?.fields.get("status");
  return status?.ref === undefined ? {} : structValue(getStruct(status.ref), random, 1);
}

const isPlain = (field: Field, type: StructType): boolean =>
  field.ref === undefined &&
  field.json !== "apiVersion" &&
  field.json !== "kind" &&
  !isChosen(field, type);

/**
 * Returns an object without any fields for each built-in kind that none of the given objects has.
 * `grown` adds fields to them.
 */
export function emptyObjects(objects: readonly CreatedObject[]): CreatedObject[] {
  const present = new Set(objects.map(({ apiVersion, kind }) => `${apiVersion}/${kind}`));
  const absent = [...SCHEMAS.keys()].filter((name) => !present.has(name));
  return absent.map((name) => {
    const slash = name.lastIndexOf("/");
    return { apiVersion: name.slice(0, slash), kind: name.slice(slash + 1), metadata: {} };
  });
}

export const isTree = (value: unknown): value is Tree =>
  typeof value === "object" && value !== null && !Array.isArray(value);
/** Requests that create objects ignore the status. */
const isStatus = ({ json, ref }: Field): boolean => json === "status" && ref !== undefined;
const missing = (tree: Tree, type: StructType): Field[] =>
  [...type.fields.values()].filter(
    (field) => !(field.json in tree) && !isStatus(field) && !isChosen(field, type),
  );

/** Yields all structs in the object with their types. */
function* structs(tree: Tree, type: StructType): Generator<{ tree: Tree; type: StructType }> {
  yield { tree, type };
  for (const field of type.fields.values()) {
    const value = tree[field.json];
    if (field.ref === undefined || value === undefined || isStatus(field)) continue;
    const inner = field.container === "one" ? [value] : Object.values(value ?? {});
    for (const each of inner) if (isTree(each)) yield* structs(each, getStruct(field.ref));
  }
}

function makeValue(field: Field, random: Random, depth: number): unknown {
  const element = () => generateElement(field, random, depth);
  switch (field.container) {
    case "one":
      return element();
    case "list":
      return Array.from({ length: 1 + randomInt(random, 2) }, element);
    case "map":
      return { [pick(random, getKeys(field))]: element() };
    case "map-of-lists":
      return { [pick(random, KEYS)]: [element()] };
  }
}

/** Returns the keys that are tried in a field that is a map. */
export const getKeys = (field: Field): readonly string[] =>
  field.scalar === "quantity" ? RESOURCES : KEYS;

const generateElement = (field: Field, random: Random, depth: number): unknown =>
  field.ref === undefined
    ? pick(random, getValues(field))
    : structValue(getStruct(field.ref), random, depth);

/**
 * Returns the values that are tried in a field that holds no structs. Those that are listed twice
 * are chosen more often.
 */
export function getValues(field: Field): readonly unknown[] {
  if (isSchemaUnion(field.scalar)) return SCHEMA_UNIONS[field.scalar];
  const usual = TYPICAL_VALUES.find(([name]) => name.test(field.json))?.[1];
  if (field.scalar !== "string") {
    const fits =
      usual !== undefined &&
      typeof usual[0] === "number" &&
      ["int32", "int64", "intstr"].includes(field.scalar!);
    return fits ? usual : SCALARS[field.scalar!]!;
  }
  const known = field.alias === undefined ? [] : enumValues(field.alias);
  if (known.length > 0) return [...known, ...known, "a", ""];
  return typeof usual?.[0] === "string" ? [...usual, ""] : TEXTS;
}

/** Returns a struct with its required fields and some of the others. */
function structValue(type: StructType, random: Random, depth: number): Tree {
  const tree: Tree = {};
  for (const field of type.fields.values()) {
    const isSelected = !field.optional || (depth < MAX_DEPTH && randomInt(random, 2 + depth) === 0);
    if (isSelected && !isStatus(field)) tree[field.json] = makeValue(field, random, depth + 1);
  }
  return tree;
}
