/** Finds the fields in which two objects differ. */
import { jsonEqual } from "../json-equal.ts";
import {
  hasSentDisabledFields,
  hasUnstoredInList,
  sentDisabledFields,
  sentNullBytes,
} from "../schema/as-sent.ts";
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { type FieldSet, memberWith, SELF } from "./field-set.ts";
import {
  getMember,
  isAtomic,
  isEmpty,
  itemElement,
  itemShape,
  memberShape,
  unsetNulls,
} from "./typed.ts";

/** The fields in which two objects differ. No field is in more than one of the sets. */
export interface Comparison {
  added: FieldSet;
  modified: FieldSet;
  removed: FieldSet;
}
/**
 * The difference at one path. Each set is the subtree below that path; {} means the path itself.
 */
type Difference = Partial<Comparison> | undefined;

export function compare(shape: Shape, before: unknown, after: unknown): Comparison {
  return { added: {}, modified: {}, removed: {}, ...differ(shape, before, after) };
}

/**
 * Returns the set without the fields that are null only because they are unset. Upstream computes
 * what an applied configuration adds before it serializes these nulls.
 */
export function withoutUnsetNulls(shape: Shape, set: FieldSet, value: unknown): FieldSet {
  // Values without a schema have no such fields.
  if (!isObject(value) || shape.kind === "any") return set;
  const nulls = unsetNulls(shape);
  const kept: [string, FieldSet][] = [];
  for (const [element, below] of Object.entries(set)) {
    const name = element.startsWith("f:") ? element.slice("f:".length) : undefined;
    const member = name === undefined ? undefined : memberShape(shape, name);
    if (name === undefined || !member) {
      kept.push([element, below]);
    } else if (value[name] !== undefined || !nulls.includes(name)) {
      kept.push([element, withoutUnsetNulls(member, below, value[name])]);
    }
  }
  return Object.fromEntries(kept);
}

function differ(shape: Shape, before: unknown, after: unknown): Difference {
  if (before === after) return undefined;
  if (before !== undefined && after !== undefined && changesObjectKind(shape, before, after)) {
    return differInKind(shape, before, after);
  }

  const atomic = isAtomic(shape, before ?? after) || isAtomic(shape, after ?? before);
  // Empty lists and objects have no children to compare. But an added or removed object still has
  // the fields that Go serializes as null, and one sent by a client may have fields behind a
  // disabled feature gate.
  const isAddedOrRemoved =
    (before === undefined || after === undefined) && isObject(before ?? after);
  const hasChildren =
    (isAddedOrRemoved && unsetNulls(shape).length > 0) ||
    (isObject(after) && sentDisabledFields(after) !== undefined);
  if (atomic || (isEmpty(before) && isEmpty(after) && !hasChildren)) {
    if (before === undefined) return { added: {} };
    if (after === undefined) return { removed: {} };
    // Upstream compares lists by their in-memory Go representation, where an empty list differs
    // from the stored nil, and an unset quantity from the stored "0". Fields behind a disabled
    // feature gate aren't stored either. So sending any of these is always a change.
    const hasUnstored = () => atomic && (hasUnstoredInList(after) || hasSentDisabledFields(after));
    return jsonEqual(before, after) && !hasUnstored() ? undefined : { modified: {} };
  }

  const lists = Array.isArray(before) || Array.isArray(after);
  const differences = new ChildDifferences({ isAdded: before === undefined });
  const children = (lists ? differInItems : differInMembers)(shape, before, after, differences);
  if (before === undefined) return { ...children, added: memberWith(children?.added) };
  if (after === undefined) return { ...children, removed: memberWith(children?.removed) };
  return children;
}

/** Returns whether a schemaless value changes to or from an object. */
const changesObjectKind = (shape: Shape, before: unknown, after: unknown): boolean =>
  shape.kind === "any" &&
  !shape.atomic &&
  isObject(before) !== isObject(after) &&
  !(isEmpty(before) && isEmpty(after));

/**
 * Returns the difference for a schemaless value that changes to or from an object. The object's
 * members are added or removed, and the value itself is modified. A null counts as an object
 * without members.
 */
function differInKind(shape: Shape, before: unknown, after: unknown): Difference {
  const children = differInMembers(
    shape,
    isObject(before) ? before : undefined,
    isObject(after) ? after : undefined,
    new ChildDifferences({ isAdded: false }),
  );
  return before === null || after === null
    ? children
    : { ...children, modified: memberWith(children?.modified) };
}

/** Accumulates the differences of a value's children. Allocates nothing for equal children. */
class ChildDifferences {
  found: Partial<Comparison> | undefined;
  private readonly isAdded: boolean;

  /** @param isAdded whether the value itself is new. Marking that later would copy all children */
  constructor({ isAdded }: { isAdded: boolean }) {
    this.isAdded = isAdded;
  }

  add(element: string, difference: Difference): void {
    if (difference === undefined) return;
    const { added, modified, removed } = difference;
    const found = (this.found ??= {});
    if (added) (found.added ??= this.isAdded ? { [SELF]: {} } : {})[element] = added;
    if (modified) (found.modified ??= {})[element] = modified;
    if (removed) (found.removed ??= {})[element] = removed;
  }
}

function differInMembers(
  shape: Shape,
  before: unknown,
  after: unknown,
  children: ChildDifferences,
): Difference {
  const visit = (name: string) => {
    const member = memberShape(shape, name);
    const difference =
      member && differ(member, getMember(shape, before, name), getMember(shape, after, name));
    if (difference) children.add(`f:${name}`, difference);
  };

  if (isObject(after)) for (const name of Object.keys(after)) visit(name);
  for (const name of sentNullBytes(after) ?? []) {
    if (isObject(before) && before[name] === "") children.add(`f:${name}`, { modified: {} });
  }

  const unused = isObject(after) ? sentDisabledFields(after) : undefined;
  const isSent = (name: string) =>
    isObject(after) && (after[name] !== undefined || unused?.[name] !== undefined);
  if (isObject(before)) for (const name of Object.keys(before)) if (!isSent(name)) visit(name);
  if (unused) {
    for (const [name, value] of Object.entries(unused)) {
      const member = memberShape(shape, name);
      if (member) {
        children.add(
          `f:${name}`,
          differ(member, isObject(before) ? before[name] : undefined, value),
        );
      }
    }
  }

  // If only one of the objects exists, the fields that are null in it differ, too.
  const only = isObject(before) ? (isObject(after) ? undefined : before) : after;
  if (isObject(only)) {
    for (const name of unsetNulls(shape)) if (only[name] === undefined) visit(name);
  }
  return children.found;
}

function differInItems(
  shape: Shape,
  before: unknown,
  after: unknown,
  children: ChildDifferences,
): Difference {
  const old = byElement(shape, before);
  const now = byElement(shape, after);
  for (const element of new Set([...old.keys(), ...now.keys()])) {
    const [left = [], right = []] = [old.get(element), now.get(element)];
    // An item without its key can't be owned. It always counts as changed, which clears the
    // object's managedFields.
    if (element === "k:{}") {
      children.add(element, { modified: {} });
    } else if (left.length <= 1 && right.length <= 1) {
      children.add(element, differ(itemShape(shape), left[0], right[0]));
    }
    // Items with duplicate keys are indistinguishable, so together they count as a single value.
    else if (left.length > 1 && right.length > 1) {
      children.add(element, jsonEqual(left, right) ? undefined : { modified: {} });
    } else if (left.length > 1) {
      const { added } = differ(itemShape(shape), undefined, right[0]) ?? {};
      children.add(element, { removed: {}, ...(added ? { added } : {}) });
    } else {
      const { removed } = differ(itemShape(shape), left[0], undefined) ?? {};
      children.add(element, { added: {}, ...(removed ? { removed } : {}) });
    }
  }
  return children.found;
}

function byElement(shape: Shape, items: unknown): Map<string, unknown[]> {
  const found = new Map<string, unknown[]>();
  if (!Array.isArray(items)) return found;
  for (const item of items) {
    const element = itemElement(shape, item);
    const same = found.get(element);
    if (same) {
      same.push(item);
    } else {
      found.set(element, [item]);
    }
  }
  return found;
}
