import type { Key } from "@flotilla/recording";

/**
 * Returns the keys that contain all of these words. Those whose name begins with the first word
 * come first, then short ones.
 */
export function findKeys(keys: Iterable<Key>, query: string): Key[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const [firstWord] = words;
  if (firstWord === undefined) return [];
  const begins = (key: Key) => key.slice(key.lastIndexOf("/") + 1).startsWith(firstWord);
  return [...keys]
    .filter(
      (key) =>
        !/^(traffic|connections|calls|unlisted)\//.test(key) &&
        words.every((word) => key.toLowerCase().includes(word)),
    )
    .sort(
      (a, b) => Number(begins(b)) - Number(begins(a)) || a.length - b.length || (a < b ? -1 : 1),
    );
}
