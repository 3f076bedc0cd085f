import type { Connections, Phase } from "../experiment/types.ts";

/** One request of a load, or one check of a probe. Times are on the monotonic clock. */
export interface Sample {
  start_ms: number;
  end_ms: number;
  /** The name of a workload's operation, such as "read". */
  operation?: string;
  /** Why it failed; undefined if it worked. */
  error: string | undefined;
  /** What a failed attempt has printed. Of several failures close together, only the first and the last keep it. */
  output?: string | undefined;
}

/** The requests or checks of one load or probe, in the order in which they ended. */
export interface Series {
  name: string;
  kind: "write" | "read" | "http" | "etcd" | "workload" | "probe";
  /** When a probe must work. */
  phases?: readonly Phase[];
  /** An HTTP load has a series for each kind of connection. */
  connections?: Connections;
  samples: Sample[];
}

/** The part of a run that is judged. Times are on the monotonic clock, and are the end of the run if it didn't get that far. */
export interface Window {
  /** When the steady state was reached. */
  steadyMs: number;
  /** When the first fault took effect. */
  injected_ms: number;
}

export const isFailure = ({ error }: Sample): boolean => error !== undefined;

/** The name under which reports show a series, such as "customers (new connections)". */
export const seriesLabel = ({ name, connections }: Omit<Series, "samples">): string =>
  connections ? `${name} (${connections} connections)` : name;

/** Says whose requests a series has, so that nobody takes requests to Kubernetes for those to their application. */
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

/** The attempts that began in the steady state or later, or that a fault may have hit. */
export const countedSamples = ({ samples }: Series, { steadyMs, injected_ms }: Window): Sample[] =>
  samples.filter(({ start_ms, end_ms }) => start_ms >= steadyMs || (end_ms >= injected_ms && steadyMs < injected_ms));

/** The longest time without a success between `from_ms` and `to_ms`. */
export function longestGap(samples: readonly Sample[], from_ms: number, to_ms: number): number {
  const successes = samples.filter(({ error, end_ms }) => !error && end_ms >= from_ms && end_ms <= to_ms).map(({ end_ms }) => end_ms);
  let longest_ms = 0;
  let last_ms = from_ms;
  for (const at_ms of [...successes, to_ms]) {
    longest_ms = Math.max(longest_ms, at_ms - last_ms);
    last_ms = at_ms;
  }
  return longest_ms;
}

/**
 * How long after a fault requests succeeded again: the end of the longest outage, which is a time without a success in which a request
 * failed. The first requests after the fault don't count by themselves, because it may not have had its effect yet. If none failed,
 * they may have had to wait. The result is 0 if they didn't, and undefined if the outage never ended.
 */
export function firstGood(samples: readonly Sample[], injected_ms: number): number | undefined {
  const after = samples.filter(({ end_ms }) => end_ms >= injected_ms);
  const outages: { length_ms: number; end_ms: number | undefined }[] = [];
  let success_ms = injected_ms;
  let hasFailed = false;
  for (const { error, end_ms } of after) {
    if (error === undefined) {
      if (hasFailed) outages.push({ length_ms: end_ms - success_ms, end_ms });
      success_ms = end_ms;
    }
    hasFailed = error !== undefined;
  }
  const last = after.at(-1);
  if (hasFailed && last) outages.push({ length_ms: last.end_ms - success_ms, end_ms: undefined });
  const [worst] = outages.sort((a, b) => b.length_ms - a.length_ms);
  return worst ? worst.end_ms && worst.end_ms - injected_ms : firstWait(samples, injected_ms);
}

/** How long after a fault the first request that began after it succeeded; 0 if requests took as long before. */
function firstWait(samples: readonly Sample[], injected_ms: number): number | undefined {
  const first = samples.find(({ start_ms }) => start_ms >= injected_ms);
  if (!first) return undefined;
  // A request that was in flight at injection may have been the delayed one.
  const slowest = (from_ms: number, to_ms: number) =>
    samples.reduce((max, { start_ms, end_ms }) => (end_ms >= from_ms && end_ms <= to_ms ? Math.max(max, end_ms - start_ms) : max), 0);
  return slowest(injected_ms, first.end_ms) > slowest(0, injected_ms) ? first.end_ms - injected_ms : 0;
}

/**
 * The time from `since_ms` until a probe recovered: the end of the first success after its last failure. 0 if it never failed, undefined if
 * it still fails.
 */
export function recovery(samples: readonly Sample[], since_ms: number): number | undefined {
  const after = samples.filter(({ end_ms }) => end_ms >= since_ms);
  const lastFailure = after.findLastIndex(({ error }) => error !== undefined);
  if (lastFailure < 0) return 0;
  const success = after[lastFailure + 1];
  return success && success.end_ms - since_ms;
}
