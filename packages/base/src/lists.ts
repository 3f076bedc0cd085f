/** Types and guards that let the compiler know how many items a list has. */

export type NonEmpty<T> = [T, ...T[]];

/** A tuple of N items. */
export type Tuple<T, N extends number, Items extends T[] = []> = Items["length"] extends N
  ? Items
  : Tuple<T, N, [...Items, T]>;

/** The positions 0 to N - 1 of a list. */
export type Indexes<T, N extends number> = Omit<Tuple<T, N>, keyof T[]>;

export function isNonEmpty<T>(list: T[]): list is NonEmpty<T>;
export function isNonEmpty<T>(list: readonly T[]): list is Readonly<NonEmpty<T>>;
export function isNonEmpty(list: readonly unknown[]): boolean {
  return list.length > 0;
}

/** Returns whether the list has exactly `length` items. */
export function hasLength<T, N extends number>(list: readonly T[], length: N): list is Tuple<T, N> {
  return list.length === length;
}

/** Returns whether the list has `length` items or more. */
export function hasAtLeast<T, N extends number>(
  list: readonly T[],
  length: N,
): list is Indexes<T, N> & readonly T[] {
  return list.length >= length;
}

/** Pairs the items of two lists by position. The result is as long as the shorter list. */
export function zip<A, B>(first: Iterable<A>, second: Iterable<B>): [A, B][] {
  const pairs: [A, B][] = [];
  const others = second[Symbol.iterator]();
  for (const item of first) {
    const other = others.next();
    if (other.done) break;
    pairs.push([item, other.value]);
  }
  return pairs;
}
