/**
 * Works like `Promise.all`, but it only rejects once all promises have settled, so that a retry or
 * a cleanup never overlaps with work that is still running.
 * @throws the error of the first rejected promise in the list
 */
export async function allOrFirstError<T>(promises: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(promises);
  return Promise.all(promises);
}
