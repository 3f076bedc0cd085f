import { readJson } from "@flotilla/base";

/**
 * A set of field paths in the form of metav1.FieldsV1 (KEP-555). It is a tree of objects whose keys are path elements:
 * - `f:name` is a field
 * - `k:{"name":"a"}` is an item of a list whose items have keys
 * - `v:1` is a member of a set
 * - `.` says that the element around it is in the set itself
 * An element with nothing below it has the value {} and is in the set. The functions here change no set that they are given.
 */
export type FieldSet = { [element: string]: FieldSet };

export const SELF = ".";

export const isEmptySet = (set: FieldSet): boolean => {
  for (const _ in set) return false;
  return true;
};

/** Returns whether the element with this subtree is in the set itself, and not only something below it. */
const isMember = (node: FieldSet | undefined): boolean => node !== undefined && (isEmptySet(node) || node[SELF] !== undefined);

/** Returns the subtree of an element that is in the set itself, with `below` below it. */
export const memberWith = (below: FieldSet | undefined): FieldSet =>
  below === undefined || isEmptySet(below) || below[SELF] !== undefined ? (below ?? {}) : { [SELF]: {}, ...below };

/**
 * Combines two sets element by element. What only one of them has is taken over as a whole, or not at all.
 * @param keeps decides whether an element is in the result, from whether it is in each of the sets
 */
function combine(a: FieldSet, b: FieldSet, keeps: (inA: boolean, inB: boolean) => boolean): FieldSet {
  const result: FieldSet = {};
  const [keepsA, keepsB] = [keeps(true, false), keeps(false, true)];
  for (const element in a) {
    if (element === SELF) continue;
    const [inA, inB] = [a[element]!, b[element]];
    if (inB === undefined) {
      if (keepsA) result[element] = inA;
      continue;
    }
    const below = combine(inA, inB, keeps);
    if (keeps(isMember(inA), isMember(inB))) result[element] = memberWith(below);
    else if (!isEmptySet(below)) result[element] = below;
  }
  if (keepsB) for (const element in b) if (element !== SELF && a[element] === undefined) result[element] = b[element]!;
  return result;
}

export const union = (a: FieldSet, b: FieldSet): FieldSet => (isEmptySet(a) ? b : isEmptySet(b) ? a : combine(a, b, (x, y) => x || y));
export const difference = (a: FieldSet, b: FieldSet): FieldSet => (isEmptySet(a) || isEmptySet(b) ? a : combine(a, b, (x, y) => x && !y));
export const intersection = (a: FieldSet, b: FieldSet): FieldSet => (isEmptySet(a) || isEmptySet(b) ? {} : combine(a, b, (x, y) => x && y));

/**
 * Returns the set with sorted elements, as upstream writes it. Go clients keep a field set as a text, so to them the same set in another
 * order is another one.
 */
export function inOrder(set: FieldSet): FieldSet {
  if (isSorted(set)) return set;
  const sorted: FieldSet = {};
  for (const element of Object.keys(set).sort((a, b) => (isBefore(a, b) ? -1 : 1))) sorted[element] = inOrder(set[element]!);
  return sorted;
}

/** Numbers in the keys of items are compared by their values, so that port 80 comes before port 443. */
const isBefore = (a: string, b: string): boolean => (a.startsWith("k:") && b.startsWith("k:") ? padded(a) < padded(b) : a < b);
const padded = (element: string): string => element.replace(/(?<=":)\d+/g, (digits) => digits.padStart(20, "0"));

function isSorted(set: FieldSet): boolean {
  let previous = "";
  for (const element in set) {
    if (isBefore(element, previous) || !isSorted(set[element]!)) return false;
    previous = element;
  }
  return true;
}

export type Relation = "in" | "above" | "out";

/** Tells how an element relates to the set: it is in the set itself, something below it is, or neither. */
export function relation(set: FieldSet, element: string): Relation {
  const node = set[element];
  return node === undefined ? "out" : isMember(node) ? "in" : "above";
}

/**
 * Calls `visit` for each path that is in the set, sorted: first all at one place, then what is below them. `hasParts` tells
 * whether the set also has paths below it.
 */
export function eachPath(set: FieldSet, visit: (path: string[], hasParts: boolean) => void, prefix: string[] = []): void {
  const elements = Object.keys(set)
    .filter((element) => element !== SELF)
    .sort();
  for (const element of elements) if (isMember(set[element])) visit([...prefix, element], !isEmptySet(set[element]!));
  for (const element of elements) eachPath(set[element]!, visit, [...prefix, element]);
}

export function hasPath(set: FieldSet, path: readonly string[]): boolean {
  let node: FieldSet | undefined = set;
  for (const element of path) node = node?.[element];
  return path.length > 0 && isMember(node);
}

/** Returns the path as messages about conflicts show it, such as `.spec.containers[name="a"].image`. */
export const pathText = (path: readonly string[]): string => path.map(elementText).join("");

export function elementText(element: string): string {
  if (element.startsWith("f:")) return `.${element.slice(2)}`;
  if (element.startsWith("v:")) return `[=${element.slice(2)}]`;
  const keys = Object.entries(readJson<Record<string, unknown>>(element.slice(2)));
  return `[${keys.map(([key, value]) => `${key}=${JSON.stringify(value)}`).join(",")}]`;
}
