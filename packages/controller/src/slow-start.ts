/**
 * The most concurrent writes for one owner. Upstream's clients have rate limits instead. More
 * writes would only wait in the API server, and delay the requests of others, such as the renewals
 * of leases.
 */
export const MAX_BATCH = 8;

/**
 * Calls `fn` `count` times in batches of 1, 2, 4 … `MAX_BATCH`, and stops after the first batch
 * with an error (upstream's slowStartBatch). If a quota makes every call fail, only one call is
 * wasted.
 * @returns how many calls succeeded, and the first error
 */
export async function slowStart(
  count: number,
  fn: (index: number) => Promise<void>,
): Promise<{ done: number; error?: unknown }> {
  let done = 0;
  for (let started = 0, size = 1; started < count; size = Math.min(size * 2, MAX_BATCH)) {
    const batch = Math.min(size, count - started);
    const results = await Promise.allSettled(
      Array.from({ length: batch }, (_, i) => fn(started + i)),
    );
    started += batch;
    done += results.filter((r) => r.status === "fulfilled").length;
    const failed = results.find((r) => r.status === "rejected");
    if (failed) return { done, error: failed.reason };
  }
  return { done };
}
