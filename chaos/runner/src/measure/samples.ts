import type { Connections, Phase } from "@flotilla/chaos-experiment";

/** One request of a load, or one check of a probe. Times are on the monotonic clock. */
export interface Sample {
  startMs: number;
  endMs: number;
  /** The name of a workload's operation, such as "read". */
  operation?: string;
  /** Why the attempt failed, or undefined if it worked. */
  error: string | undefined;
  /**
   * What a failed attempt has printed. Of several failures close together, only the first and the
   * last keep it.
   */
  output?: string | undefined;
}

/** The requests or checks of one load or probe, in the order in which they ended. */
export interface Series {
  name: string;
  kind: "write" | "read" | "http" | "etcd" | "workload" | "probe";
  /** When a probe must work. */
  phases?: readonly Phase[];
  /** The kind of connection. An HTTP load has a series for each. */
  connections?: Connections;
  samples: Sample[];
}

/**
 * The part of a run that is judged. Times are on the monotonic clock, and are the end of the run if
 * it didn't get that far.
 */
export interface Window {
  /** When the steady state was reached. */
  steadyMs: number;
  /** When the first fault took effect. */
  injectedMs: number;
}

export const isFailure = ({ error }: Sample): boolean => error !== undefined;

/** Returns the name under which reports show a series, such as "customers (new connections)". */
export const seriesLabel = ({ name, connections }: Omit<Series, "samples">): string =>
  connections ? `${name} (${connections} connections)` : name;

/**
 * Says whose requests a series has, so that nobody takes requests to Kubernetes for those to their
 * application.
 */
export function describeRequests({ kind, name, connections }: Omit<Series, "samples">): string {
  const descriptions: Record<Series["kind"], string> = {
    write: "writes to the Kubernetes API",
    read: "reads from the Kubernetes API",
    etcd: "requests to the cluster's etcd",
    http: `HTTP requests of the load ${name}${connections ? ` on ${connections} connections` : ""}`,
    workload: `operations of the workload ${name}`,
    probe: `attempts of the probe ${name}`,
  };
  return descriptions[kind];
}

/** Returns the attempts that began in the steady state or later, or that a fault may have hit. */
export const countedSamples = ({ samples }: Series, { steadyMs, injectedMs }: Window): Sample[] =>
  samples.filter(
    ({ startMs, endMs }) => startMs >= steadyMs || (endMs >= injectedMs && steadyMs < injectedMs),
  );

/** Returns the longest time without a success between `fromMs` and `toMs`. */
export function longestGap(samples: readonly Sample[], fromMs: number, toMs: number): number {
  const successes = samples
    .filter(({ error, endMs }) => !error && endMs >= fromMs && endMs <= toMs)
    .map(({ endMs }) => endMs);
  let longestMs = 0;
  let lastMs = fromMs;
  for (const atMs of [...successes, toMs]) {
    longestMs = Math.max(longestMs, atMs - lastMs);
    lastMs = atMs;
  }
  return longestMs;
}

/**
 * Returns how long after a fault requests succeeded again: the end of the longest outage, which is
 * a time without a success in which a request failed. The first requests after the fault don't
 * count by themselves, because it may not have had its effect yet. If none failed, they may have
 * had to wait. The result is 0 if they didn't, and undefined if the outage never ended.
 */
export function firstGood(samples: readonly Sample[], injectedMs: number): number | undefined {
  const after = samples.filter(({ endMs }) => endMs >= injectedMs);
  const outages: { lengthMs: number; endMs: number | undefined }[] = [];
  let successMs = injectedMs;
  let hasFailed = false;
  for (const { error, endMs } of after) {
    if (error === undefined) {
      if (hasFailed) outages.push({ lengthMs: endMs - successMs, endMs });
      successMs = endMs;
    }
    hasFailed = error !== undefined;
  }
  const last = after.at(-1);
  if (hasFailed && last) outages.push({ lengthMs: last.endMs - successMs, endMs: undefined });
  const [worst] = outages.sort((a, b) => b.lengthMs - a.lengthMs);
  return worst ? worst.endMs && worst.endMs - injectedMs : firstWait(samples, injectedMs);
}

/**
 * Returns how long after a fault the first request that began after it succeeded, or 0 if requests
 * took as long before.
 */
function firstWait(samples: readonly Sample[], injectedMs: number): number | undefined {
  const first = samples.find(({ startMs }) => startMs >= injectedMs);
  if (!first) return undefined;
  // A request that was in flight at injection may have been the delayed one.
  const slowest = (fromMs: number, toMs: number) =>
    samples.reduce(
      (max, { startMs, endMs }) =>
        endMs >= fromMs && endMs <= toMs ? Math.max(max, endMs - startMs) : max,
      0,
    );
  return slowest(injectedMs, first.endMs) > slowest(0, injectedMs) ? first.endMs - injectedMs : 0;
}

/**
 * Returns the time from `sinceMs` until a probe recovered: the end of the first success after its
 * last failure. The result is 0 if it never failed, and undefined if it still fails.
 */
export function recovery(samples: readonly Sample[], sinceMs: number): number | undefined {
  const after = samples.filter(({ endMs }) => endMs >= sinceMs);
  const lastFailure = after.findLastIndex(({ error }) => error !== undefined);
  if (lastFailure < 0) return 0;
  const success = after[lastFailure + 1];
  return success && success.endMs - sinceMs;
}
