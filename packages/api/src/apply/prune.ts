/**
 * Removes what a manager applied last time and no longer applies, unless another manager owns it.
 */
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { collectFieldPaths } from "./field-paths.ts";
import {
  difference,
  type FieldSet,
  intersection,
  memberWith,
  relation,
  SELF,
  union,
} from "./field-set.ts";
import type { Steps } from "./steps.ts";
import { isAtomic, isNamed, itemElement, itemShape, memberShape } from "./typed.ts";

/**
 * Removes the fields that a manager no longer applies and that no other manager owns.
 * @param merged the live object with the configuration merged into it
 * @param last the fields that the manager owned before
 * @param owned the fields that all managers own now, including this one
 */
export function* prune(
  shape: Shape,
  merged: unknown,
  last: FieldSet,
  owned: FieldSet,
): Steps<unknown> {
  const all = yield* namedFields(shape, merged);
  const stripped = yield* withoutApplied(shape, merged, last);
  yield;
  const left = yield* withOwned(shape, merged, stripped, owned, all);
  yield;
  return yield* withoutAbandoned(shape, merged, left, last, all);
}

/** Step 1: removes everything the manager applied last time, including the enclosing objects. */
export function* withoutApplied(shape: Shape, merged: unknown, last: FieldSet): Steps<unknown> {
  const applied = withNamedParents(shape, last);
  yield;
  return without(shape, merged, applied);
}

/**
 * Step 2: adds back to `left` the fields of `merged` that any manager owns.
 * @param all the fields of `merged`, if the caller has them already
 */
export function* withOwned(
  shape: Shape,
  merged: unknown,
  left: unknown,
  owned: FieldSet,
  all?: FieldSet,
): Steps<unknown> {
  const mergedFields = all ?? (yield* namedFields(shape, merged));
  const leftFields = yield* namedFields(shape, left);
  const ownedFields = withNamedParents(shape, owned);
  yield;
  const kept = union(leftFields, ownedFields);
  yield;
  const dropped = difference(mergedFields, kept);
  yield;
  return without(shape, merged, dropped);
}

/**
 * Step 3: removes from `merged` what is missing in `left` and belonged to the manager. Previously
 * unowned fields stay, even if the enclosing object lost its last owner.
 */
export function* withoutAbandoned(
  shape: Shape,
  merged: unknown,
  left: unknown,
  last: FieldSet,
  all?: FieldSet,
): Steps<unknown> {
  const mergedFields = all ?? (yield* namedFields(shape, merged));
  const missing = difference(mergedFields, yield* namedFields(shape, left));
  yield;
  const abandoned = intersection(missing, withNamedParents(shape, last));
  yield;
  return without(shape, merged, abandoned);
}

function* namedFields(shape: Shape, value: unknown): Steps<FieldSet> {
  const fields = collectFieldPaths(shape, value);
  yield;
  const named = withNamedParents(shape, fields);
  yield;
  return named;
}

/**
 * Adds each declared field that has something below it. So an object can be removed together with
 * its last field.
 */
function withNamedParents(shape: Shape, set: FieldSet): FieldSet {
  // Values without a schema have no declared fields.
  if (shape.kind === "any") return set;

  const result: FieldSet = {};
  for (const [element, node] of Object.entries(set)) {
    if (element === SELF) {
      result[SELF] = {};
      continue;
    }
    const name = element.startsWith("f:") ? element.slice(2) : undefined;
    const inner = name === undefined ? itemShape(shape) : memberShape(shape, name);
    const below = inner ? withNamedParents(inner, node) : node;
    result[element] = name !== undefined && isNamed(shape, name) ? memberWith(below) : below;
  }
  return result;
}

/**
 * Returns the value without these fields. An object or list that loses its last child remains,
 * empty.
 */
export function without(shape: Shape, value: unknown, fields: FieldSet): unknown {
  const part = (inner: Shape | undefined, element: string, part: unknown): unknown[] => {
    const is = relation(fields, element);
    if (is === "in") return [];
    const below = fields[element];
    return [is === "out" || !inner || !below ? part : without(inner, part, below)];
  };
  if (isAtomic(shape, value)) return value;
  if (Array.isArray(value)) {
    return value.flatMap((item) => part(itemShape(shape), itemElement(shape, item), item));
  }
  if (!isObject(value)) return value;
  const members = Object.entries(value).flatMap(([name, inner]) =>
    part(memberShape(shape, name), `f:${name}`, inner).map((left): [string, unknown] => [
      name,
      left,
    ]),
  );
  return Object.fromEntries(members);
}
