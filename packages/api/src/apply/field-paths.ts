/**
 * Computes the field set of a configuration: the fields that its applier will own. The set has the
 * format of `managedFields`. For example, `{ spec: { replicas: 3 } }` becomes
 * `{ "f:spec": { "f:replicas": {} } }`.
 */
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { type FieldSet, SELF } from "./field-set.ts";
import { isAtomic, isEmpty, isNamed, itemElement, itemShape, memberShape } from "./typed.ts";

/** Returns the paths of all fields in the value, which is an object of this shape. */
export const collectFieldPaths = (shape: Shape, value: unknown): FieldSet =>
  childFields(shape, value, false) ?? {};

/**
 * Returns the subtree for a value: {} if it is atomic, undefined if it has no children.
 * @param isMember whether the value is in the set itself, besides its children
 */
function childFields(shape: Shape, value: unknown, isMember: boolean): FieldSet | undefined {
  if (isAtomic(shape, value)) return {};

  let fields: FieldSet | undefined;
  const add = (element: string, subtree: FieldSet = {}) => {
    fields ??= isMember ? { [SELF]: {} } : {};
    // Items with the same key count as a single value.
    fields[element] = fields[element] === undefined ? subtree : {};
  };

  if (Array.isArray(value)) {
    for (const item of value) {
      add(itemElement(shape, item), childFields(itemShape(shape), item, true));
    }
  } else if (isObject(value)) {
    for (const name of Object.keys(value)) {
      const innerShape = memberShape(shape, name);
      if (!innerShape) continue;
      const inner = value[name];
      // A field that the schema declares is owned only through its children, unless it is null or
      // an empty object. An entry of a map is always owned itself.
      const isOwnedItself =
        !isNamed(shape, name) || inner === null || (isObject(inner) && isEmpty(inner));
      const subtree = childFields(innerShape, inner, isOwnedItself);
      if (isOwnedItself || subtree !== undefined) add(`f:${name}`, subtree);
    }
  }
  return fields;
}
