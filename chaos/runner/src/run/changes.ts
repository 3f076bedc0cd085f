import type { Sample } from "../measure/samples.ts";

/**
 * Returns a function that takes the samples of a load or probe as they end, and describes the start
 * and the end of each outage. A request that started before the last change says nothing new: it
 * may time out long after others have succeeded.
 */
export function trackChanges(): (sample: Sample) => string | undefined {
  let isFailing = false;
  let changedAtMs = Number.NEGATIVE_INFINITY;

  return ({ startMs, endMs, error }) => {
    if (Boolean(error) === isFailing || startMs < changedAtMs) return undefined;

    isFailing = !isFailing;
    changedAtMs = endMs;
    return error ?? "works again";
  };
}
