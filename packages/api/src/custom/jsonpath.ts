/**
 * The JSONPaths of CustomResourceDefinitions. Printer columns have the same language as kubectl's
 * templates.
 */
import { findAll } from "../json-path/find.ts";
import { parseTemplate } from "../json-path/parse.ts";
import { isObject } from "../schema/conform.ts";

/** Returns the values that the path selects in an object, in their order. */
export type JsonPath = (root: unknown) => unknown[];

/**
 * Parses a JSONPath. It selects nothing in an object that it doesn't match, for example if a slice
 * is out of range.
 * @throws Error on a syntax error
 */
export function parseJsonPath(text: string): JsonPath {
  // Each of these steps visits everything below each value, so several of them would multiply the
  // work.
  if (text.indexOf("..") !== text.lastIndexOf("..")) {
    throw new Error(`invalid multiple recursive descent in ${text}`);
  }
  const parts = parseTemplate(`{${text}}`);
  return (root) => {
    try {
      return findAll(parts, root)[0] ?? [];
    } catch {
      // A path that doesn't match this object, for whatever reason, gives an empty cell.
      return [];
    }
  };
}

/**
 * Returns the names on a path, such as ["spec", "replicas"] for `.spec.replicas`. As in upstream,
 * only dots have a meaning.
 */
export const simplePath = (text: string): string[] => text.replace(/^\./, "").split(".");

export function readPath(root: unknown, path: readonly string[]): unknown {
  let value = root;
  for (const name of path) {
    value = isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  }
  return value;
}
