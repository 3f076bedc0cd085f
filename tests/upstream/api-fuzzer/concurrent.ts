/** The concurrency is high because many requests, especially watches, mostly wait. */
const WORKERS = 64;

/** Calls `fn` for each item, for several at once. Returns the results in the order of the items. */
export async function forAll<T, R>(
  items: Iterable<T> | AsyncIterable<T>,
  fn: (item: T, index: number) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const iterator = (
    Symbol.asyncIterator in items ? items[Symbol.asyncIterator]() : items[Symbol.iterator]()
  ) as AsyncIterator<T>;
  let next = 0;
  const worker = async () => {
    for (let item = await iterator.next(); !item.done; item = await iterator.next()) {
      const index = next++;
      results[index] = await fn(item.value, index);
    }
  };
  await Promise.all(Array.from({ length: WORKERS }, worker));
  return results;
}
