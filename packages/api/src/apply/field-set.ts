import { readJson } from "@flotilla/base";

/**
 * A set of field paths in metav1.FieldsV1 format (KEP-555): a trie whose keys are path elements.
 * - `f:name` is a field
 * - `k:{"name":"a"}` is an item of an associative list
 * - `v:1` is a member of a set
 * - `.` marks the enclosing element as a member itself
 *
 * A leaf has the value {} and is a member. The functions here never mutate their arguments.
 */
export type FieldSet = { [element: string]: FieldSet };

export const SELF = ".";

export const isEmptySet = (set: FieldSet): boolean => {
  for (const _ in set) return false;
  return true;
};

/**
 * Returns whether the element with this subtree is in the set itself, and not only something below
 * it.
 */
const isMember = (node: FieldSet | undefined): boolean =>
  node !== undefined && (node[SELF] !== undefined || isEmptySet(node));

/** Returns the subtree of an element that is in the set itself, with `below` below it. */
export const memberWith = (below: FieldSet | undefined): FieldSet =>
  below === undefined || below[SELF] !== undefined || isEmptySet(below)
    ? (below ?? {})
    : { [SELF]: {}, ...below };

/**
 * Combines two sets element by element. A subtree that only one of them has is kept or dropped
 * entirely.
 * @param keeps decides whether an element is in the result, given its membership in each set
 */
function combine(
  a: FieldSet,
  b: FieldSet,
  keeps: (inA: boolean, inB: boolean) => boolean,
): FieldSet {
  const result: FieldSet = {};
  const keepsA = keeps(true, false);
  const keepsB = keeps(false, true);
  for (const element in a) {
    const inA = a[element];
    if (element === SELF || inA === undefined) continue;
    const inB = b[element];
    if (inB === undefined) {
      if (keepsA) result[element] = inA;
      continue;
    }
    const below = combine(inA, inB, keeps);
    const isInA = isMember(inA);
    if ((isInA || keepsB) && keeps(isInA, isMember(inB))) {
      result[element] = memberWith(below);
    } else if (!isEmptySet(below)) {
      result[element] = below;
    }
  }
  if (!keepsB) return result;
  for (const element in b) {
    const inB = b[element];
    if (inB && element !== SELF && a[element] === undefined) result[element] = inB;
  }
  return result;
}

export const union = (a: FieldSet, b: FieldSet): FieldSet =>
  isEmptySet(a) ? b : isEmptySet(b) ? a : combine(a, b, (x, y) => x || y);
// `difference` and `intersection` are O(size of `a`), because they are called for each manager with
// the same large `b`.
export const difference = (a: FieldSet, b: FieldSet): FieldSet =>
  isEmptySet(a) ? a : combine(a, b, (x, y) => x && !y);
export const intersection = (a: FieldSet, b: FieldSet): FieldSet =>
  isEmptySet(a) ? {} : combine(a, b, (x, y) => x && y);

/**
 * Returns the set with its elements sorted, as upstream serializes it. Go clients keep a field set
 * as raw JSON, so order affects equality.
 */
export function inOrder(set: FieldSet): FieldSet {
  const elements = Object.keys(set);
  if (elements.length === 0) return set;

  const below = elements.map((element) => ({
    element,
    key: sortKey(element),
    set: inOrder(set[element] ?? {}),
  }));
  const isUnchanged = below.every(
    (one, index) =>
      one.set === set[one.element] && (index === 0 || below[index - 1]!.key <= one.key),
  );
  if (isUnchanged) return set;
  const sorted: FieldSet = {};
  for (const one of below.sort((a, b) => (a.key < b.key ? -1 : 1))) sorted[one.element] = one.set;
  return sorted;
}

/**
 * Returns the sort key of a path element. Numbers in item keys sort numerically, so that port 80
 * comes before port 443.
 */
const sortKey = (element: string): string =>
  element.startsWith("k:")
    ? element.replace(/(?<=":)\d+/g, (digits) => digits.padStart(20, "0"))
    : element;

export type Relation = "in" | "above" | "out";

/** Returns whether the element is a member of the set, an ancestor of a member, or neither. */
export function relation(set: FieldSet, element: string): Relation {
  const node = set[element];
  return node === undefined ? "out" : isMember(node) ? "in" : "above";
}

/**
 * Calls `visit` for each path in the set, sorted, with the members of one level before their
 * descendants. `hasChildren` is whether the set also has paths below it. The array is reused, so
 * `visit` must not retain it.
 */
export function eachPath(
  set: FieldSet,
  visit: (path: readonly string[], hasChildren: boolean) => void,
  path: string[] = [],
): void {
  const children = Object.entries(set)
    .filter(([element]) => element !== SELF)
    .sort(([a], [b]) => (a < b ? -1 : 1));
  for (const [element, child] of children) {
    path.push(element);
    if (isMember(child)) visit(path, !isEmptySet(child));
    path.pop();
  }
  for (const [element, child] of children) {
    path.push(element);
    eachPath(child, visit, path);
    path.pop();
  }
}

export function hasPath(set: FieldSet, path: readonly string[]): boolean {
  let node: FieldSet | undefined = set;
  for (const element of path) node = node?.[element];
  return path.length > 0 && isMember(node);
}

/**
 * Returns the path as messages about conflicts show it, such as `.spec.containers[name="a"].image`.
 */
export const pathText = (path: readonly string[]): string => path.map(elementText).join("");

export function elementText(element: string): string {
  if (element.startsWith("f:")) return `.${element.slice(2)}`;
  if (element.startsWith("v:")) return `[=${element.slice(2)}]`;
  const keys = Object.entries(readJson<Record<string, unknown>>(element.slice(2)));
  return `[${keys.map(([key, value]) => `${key}=${JSON.stringify(value)}`).join(",")}]`;
}
