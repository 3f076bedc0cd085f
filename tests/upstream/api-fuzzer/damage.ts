// Mutates one field of an object like a user error: missing, empty, misspelled, of the wrong type
// or out of range.
import { type Random, randomInt } from "@flotilla/base";

export type Path = readonly (string | number)[];
type Container = Record<string | number, unknown>;

export const pick = <T>(random: Random, list: readonly T[]): T =>
  list[randomInt(random, list.length)]!;

/** Returns the paths of all fields and items, outer ones first. */
export function fieldPaths(value: unknown, path: Path = []): Path[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => {
    const fieldPath = [...path, Array.isArray(value) ? Number(key) : key];
    return [fieldPath, ...fieldPaths(inner, fieldPath)];
  });
}

export const at = (value: unknown, path: Path): unknown =>
  path.reduce((inner, key) => (inner as Container | undefined)?.[key], value);

/** Removes what is at the path. Returns false if there is nothing. */
export function remove(value: unknown, path: Path): boolean {
  const parent = at(value, path.slice(0, -1));
  const last = path.at(-1)!;
  if (typeof parent !== "object" || parent === null || !(last in parent)) return false;
  if (Array.isArray(parent)) {
    parent.splice(Number(last), 1);
  } else {
    delete (parent as Container)[last];
  }
  return true;
}

const TEXTS = [
  "",
  "-Bad_Name.",
  "x".repeat(300),
  "UPPER",
  "a b",
  "é",
  "10",
  "0",
  "-1",
  "1.5Gi",
  "http",
  "a/b/c",
  "*",
  "../x",
];
const NUMBERS = [0, -1, 1, 65_536, 2_147_483_648, 1.5, "7", 100, 101];
const UNKNOWN_FIELD = "unheardOf";

function replacements(old: unknown): unknown[] {
  if (typeof old === "string") return TEXTS;
  if (typeof old === "number") return NUMBERS;
  if (typeof old === "boolean") return [!old, "true", 1];
  if (Array.isArray(old)) return [[], [...old, ...old], {}];
  return [{}, [], "x"];
}

/**
 * Returns a copy of the object with one mutated field. The kind and version stay, since they are
 * part of the URL.
 */
export function damageField<T extends object>(object: T, random: Random): T {
  const copy = structuredClone(object);
  const paths = fieldPaths(copy).filter(([first]) => first !== "apiVersion" && first !== "kind");
  if (paths.length === 0) return copy;
  const path = pick(random, paths);
  const last = path.at(-1)!;
  const parent = at(copy, path.slice(0, -1)) as Container;
  const values = replacements(parent[last]);
  const choice = randomInt(random, values.length + 3);
  if (choice < values.length) {
    parent[last] = structuredClone(values[choice]);
  } else if (choice === values.length) {
    remove(copy, path);
  } else if (choice === values.length + 1) {
    parent[last] = null;
  } else {
    (Array.isArray(parent) ? (copy as Container) : parent)[UNKNOWN_FIELD] = 1;
  }
  return copy;
}
