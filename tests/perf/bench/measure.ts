/** Returns the median. For an even count, this is the mean of the two middle values. */
export function median(values: number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/**
 * Merges the metrics of several runs, taking the median of every number. All other values are from
 * the first run.
 */
export function medians<T>(runs: readonly T[]): T {
  const first = runs[0]!;
  if (typeof first === "number") return median(runs as readonly unknown[] as number[]) as T;
  if (typeof first !== "object" || Array.isArray(first)) return first;
  const of = (name: string) =>
    runs
      .map((run) => (run as Record<string, unknown>)[name])
      .filter((value) => value !== undefined);
  return Object.fromEntries(
    [...new Set(runs.flatMap((run) => Object.keys(run!)))].map((name) => [name, medians(of(name))]),
  ) as T;
}

/** Returns the value below which `quantile` (0 to 1) of the samples are (nearest-rank method). */
export function percentile(values: number[], quantile: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(quantile * sorted.length) - 1)]!;
}

export const round = (value: number, digits = 2): number => Number(value.toFixed(digits));

export async function timedSeconds(run: () => Promise<unknown>): Promise<number> {
  const at = performance.now();
  await run();
  return (performance.now() - at) / 1000;
}
