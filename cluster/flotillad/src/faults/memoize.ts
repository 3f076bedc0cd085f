/**
 * Caches the result of `make` per key. Rejected promises are evicted.
 * @param name returns the cache key
 */
export function memoize<K, T>(
  make: (key: K) => T,
  name: (key: K) => string = String,
): (key: K) => T {
  const cache = new Map<string, T>();
  return (key) => {
    const value = cache.get(name(key)) ?? make(key);
    cache.set(name(key), value);
    // The caller gets the error from `value` itself.
    Promise.resolve(value).catch(() => cache.delete(name(key)));
    return value;
  };
}
