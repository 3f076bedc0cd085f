/**
 * The types of values that expressions of mutating admission policies can create: `Object{…}` and
 * `JSONPatch{…}` (KEP-3962).
 */
import {
  DYN,
  fn,
  type Library,
  ListValue,
  MapValue,
  MessageValue,
  type ObjectType,
  objectType,
  STRING,
  type Value,
} from "@flotilla/cel";

const JSON_PATCH = objectType("JSONPatch", { op: STRING, path: STRING, from: STRING, value: DYN });

/**
 * Returns the type with this name, or undefined if there is none. Any field of an object may be
 * set. Whether its kind has such a field is checked when the object is merged.
 */
export function patchMessage(name: string): ObjectType | undefined {
  if (name === JSON_PATCH.name) return JSON_PATCH;
  return /^Object(\.|$)/.test(name)
    ? { kind: "object", name, field: (json) => ({ type: DYN, json }) }
    : undefined;
}

export const JSON_PATCH_LIBRARY: Library = [
  fn("jsonpatch.escapeKey", "string -> string", ([key], evaluation) => {
    evaluation.chargeText(key.length);
    return key.replaceAll("~", "~0").replaceAll("/", "~1");
  }),
];

/**
 * Returns errors for objects whose type doesn't match their position, as in
 * `Object{spec: Object.status{}}`. The outermost object may have any type, because a JSON patch can
 * put it anywhere. Lists and maps don't appear in the names of types.
 */
export function typeNameErrors(value: Value, path?: string): string[] {
  if (value instanceof ListValue) return [...value].flatMap((item) => typeNameErrors(item, path));
  if (!(value instanceof MapValue)) return [];
  const isObject = value instanceof MessageValue && value.typeName !== JSON_PATCH.name;
  const expected = path ?? value.typeName;
  const wrong = `unexpected type name "${value.typeName}", expected "${expected}", which matches field name path from root Object type`;
  const inside = value
    .pairs()
    .flatMap(([key, member]) =>
      typeNameErrors(member, isObject ? `${expected}.${String(key)}` : path),
    );
  return isObject && value.typeName !== expected ? [wrong, ...inside] : inside;
}
