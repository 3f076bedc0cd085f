/**
 * Returns the value of a key, after inserting `create()` if there is none.
 * Map.prototype.getOrInsertComputed does the same, but this code also runs in browsers that lack it.
 */
export function getOrInsert<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  create: () => NoInfer<V>,
): V {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}

/** Removes the entry that was inserted first, if there is one. Bounded caches evict with this. */
export function deleteOldest<K>(collection: Map<K, unknown> | Set<K>): void {
  const oldest = collection.keys().next();
  if (!oldest.done) collection.delete(oldest.value);
}
