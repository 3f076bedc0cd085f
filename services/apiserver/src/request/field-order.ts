import type { FieldError, FieldErrors } from "@flotilla/api";

/**
 * Sorts errors in the order in which upstream checks the fields. It compiles an expression when it
 * gets there, and our server does so after all other checks.
 * @param order fields without indices, such as "spec.validations.message". Errors about other
 *   fields come first.
 */
export function sortByField(errors: FieldErrors, order: readonly string[]): void {
  const keyed = errors.list.map((error) => ({ error, ...computeSortKey(error, order) }));
  keyed.sort(
    (a, b) =>
      a.list - b.list || a.item - b.item || a.member - b.member || byInner(a.inner, b.inner),
  );
  for (const [index, { error }] of keyed.entries()) errors.list[index] = error;
}

/** Compares the indexes of nested lists within an item. */
function byInner(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((position, index) => position !== b[index]);
  return a[at] === undefined || b[at] === undefined ? 0 : a[at] - b[at];
}

const isWithin = (field: string, parent: string): boolean =>
  field === parent || field.startsWith(`${parent}.`);

interface SortKey {
  list: number;
  item: number;
  member: number;
  inner: readonly number[];
}

/**
 * Returns the key by which a field error is sorted. Items of a list are checked one by one. So the
 * list counts first, then the item, and then the field in it.
 */
function computeSortKey({ type, field }: FieldError, order: readonly string[]): SortKey {
  const plain = field.replace(/\[\d+\]/g, "");
  const parents = order.filter((known) => isWithin(plain, known));
  if (parents.length === 0) return { list: -1, item: 0, member: 0, inner: [] };
  const closest = parents.reduce((a, b) => (b.length > a.length ? b : a));
  const [, list = plain, item = "0"] = /^([\w.]+)\[(\d+)\]/.exec(field) ?? [];
  // Duplicate items are found after each has been checked, and duplicate names after the rest of
  // their item.
  const isDuplicate = type === "FieldValueDuplicate";
  const position = isDuplicate && field.endsWith("]") ? Number.MAX_SAFE_INTEGER : Number(item);
  const member = isDuplicate ? order.length : order.indexOf(closest);
  const inner = [...field.matchAll(/\[(\d+)\]/g)].slice(1).map(([, index]) => Number(index));
  return { list: order.findIndex((known) => isWithin(known, list)), item: position, member, inner };
}
