/** Merges an applied configuration into the live object. */
import { setMember } from "../json-equal.ts";
import { isObject } from "../schema/conform.ts";
import type { Shape } from "../schema/shape.ts";
import { isAtomic, isEmpty, itemElement, itemShape, memberShape, unsetNulls } from "./typed.ts";

/**
 * Mutates neither argument, but the result shares subtrees with both. Fields absent from the
 * configuration keep their live values.
 */
export function mergeApplied(shape: Shape, live: unknown, applied: unknown): unknown {
  if (applied === undefined) return live;
  // As in upstream, null doesn't remove the members of an object, even if the schema allows any
  // value there.
  if (applied === null && hasMembers(shape, live) && !isAtomic(shape, live)) return live;
  if (
    live === undefined ||
    isAtomic(shape, applied) ||
    isAtomic(shape, live) ||
    (isEmpty(live) && isEmpty(applied))
  ) {
    return applied;
  }
  if (Array.isArray(live) || Array.isArray(applied)) {
    return mergeItems(shape, asList(live), asList(applied));
  }
  const merged: Record<string, unknown> = isObject(live) ? { ...live } : {};
  for (const [name, value] of Object.entries(isObject(applied) ? applied : {})) {
    const member = memberShape(shape, name);
    if (member) {
      setMember(merged, name, mergeApplied(member, isObject(live) ? live[name] : undefined, value));
    }
  }
  return merged;
}

/**
 * Returns whether an object has members. Unset fields count as members if Go writes them as null.
 */
const hasMembers = (shape: Shape, value: unknown): boolean =>
  isObject(value) && (!isEmpty(value) || unsetNulls(shape).length > 0);

const asList = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

/**
 * Merges associative lists. Shared items take the applied order, and new items their applied
 * position. Live-only items keep their position between them (KEP-555, "ordering of list items").
 */
function mergeItems(shape: Shape, live: unknown[], applied: unknown[]): unknown[] {
  const liveElements = live.map((item) => itemElement(shape, item));
  const elements = applied.map((item) => itemElement(shape, item));

  const first = new Map<string, unknown>();
  const duplicated = new Set<string>();
  for (const [index, element] of liveElements.entries()) {
    if (first.has(element)) {
      duplicated.add(element);
    } else {
      first.set(element, live[index]);
    }
  }

  const requested = new Set(elements);
  const merged: unknown[] = [];
  const done = new Set<string>();
  const shared = elements.filter((element) => first.has(element));
  let nextShared = 0;

  /**
   * Merges an applied item into the result. Live items with duplicate keys can't be merged, so the
   * applied item replaces them all.
   */
  const take = (element: string, index: number) => {
    done.add(element);
    if (shared[nextShared] === element) nextShared++;
    merged.push(
      mergeApplied(
        itemShape(shape),
        duplicated.has(element) ? undefined : first.get(element),
        applied[index],
      ),
    );
  };

  let l = 0;
  let a = 0;
  while (l < live.length || a < applied.length) {
    const element = liveElements[l];
    if (element !== undefined && !requested.has(element)) {
      merged.push(live[l++]);
      continue;
    }
    if (element !== undefined) {
      const later =
        a < applied.length &&
        element !== elements[a] &&
        nextShared < shared.length &&
        shared[nextShared] !== element;
      if (later || element === elements[a] || done.has(element)) l++;
      if (later) continue;
    }

    const next = elements[a];
    if (next !== undefined) take(next, a++);
  }

  return merged;
}
