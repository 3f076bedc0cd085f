/** Computes the field set of a configuration: the fields that its applier will own. */
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { type FieldSet, isEmptySet, memberWith } from "./field-set.ts";
import { isAtomic, isEmpty, isNamed, itemElement, itemShape, memberShape } from "./typed.ts";

/** Returns the paths of all fields in the value, which is an object of this shape. */
export const collectFieldPaths = (shape: Shape, value: unknown): FieldSet =>
  childFields(shape, value) ?? {};

/** Returns the subtree for a value: {} if it is atomic, undefined if it has no children. */
function childFields(shape: Shape, value: unknown): FieldSet | undefined {
  if (isAtomic(shape, value)) return {};
  const parts: FieldSet = {};
  if (Array.isArray(value)) {
    for (const item of value) {
      const element = itemElement(shape, item);
      // Items with the same key count as a single value.
      parts[element] =
        parts[element] === undefined ? memberWith(childFields(itemShape(shape), item)) : {};
    }
  } else if (isObject(value)) {
    for (const [name, inner] of Object.entries(value)) {
      const member = memberShape(shape, name);
      if (!member) continue;
      const below = childFields(member, inner);
      const itself = inner === null || (isObject(inner) && isEmpty(inner)) || !isNamed(shape, name);
      if (itself) parts[`f:${name}`] = memberWith(below);
      else if (below !== undefined) parts[`f:${name}`] = below;
    }
  }
  return isEmptySet(parts) ? undefined : parts;
}
