import type { Table } from "@flotilla/api";
import { CommandError } from "../errors.ts";
import { quote } from "./go-text.ts";
import { compareValues, findAll, relaxedPath, relaxedTemplate } from "./json-path/index.ts";

/**
 * Sorts by the first value that the path of --sort-by finds. Objects without one come first.
 * @throws CommandError
 */
export function sortObjects<T>(
  items: readonly T[],
  path: string,
  getObject: (item: T) => unknown,
): T[] {
  const template = relaxedTemplate(path);
  const keyed = items.map((item) => ({ item, value: findAll(template, getObject(item))[0]?.[0] }));
  if (items.length > 0 && keyed.every(({ value }) => value === undefined)) {
    throw fieldNotFound(path);
  }
  return keyed.sort((a, b) => compare(a.value, b.value)).map(({ item }) => item);
}

export const fieldNotFound = (path: string): CommandError =>
  new CommandError(
    `couldn't find any field with path ${quote(relaxedPath(path))} in the list of objects`,
  );

const compare = (a: unknown, b: unknown): number =>
  a === undefined || b === undefined
    ? Number(a !== undefined) - Number(b !== undefined)
    : compareValues(a, b);

export const sortRows = (table: Table, path: string): Table => ({
  ...table,
  rows: sortObjects(table.rows ?? [], path, ({ object }) => object),
});
