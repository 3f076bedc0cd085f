/** A line of a container's log, or a Kubernetes event. */
export interface LogEntry {
  /** The time of the entry, on the monotonic clock. */
  atMs: number;
  /** The name of the pod, or of the object that an event is about. */
  source: string;
  /** The name of the container, if the pod has several. */
  container?: string;
  kind: "log" | "event" | "warning";
  text: string;
}

/** The maximum number of moments, since each line is compared with all of them. */
const MAX_MOMENTS = 60;

/**
 * Selects the entries that are closest to the moments of interest, in chronological order. Each
 * container gets an equal share, so that a chatty one can't displace the others, and what a quiet
 * one doesn't need goes to the rest.
 */
export function excerpt(
  entries: readonly LogEntry[],
  momentsMs: readonly number[],
  maxEntries: number,
): LogEntry[] {
  const moments = momentsMs.slice(0, MAX_MOMENTS);
  const distance = ({ atMs }: LogEntry) =>
    moments.reduce((least, moment) => Math.min(least, Math.abs(atMs - moment)), Number.MAX_VALUE);
  const groups = [
    ...Map.groupBy(entries, ({ kind, source, container }) =>
      kind === "log" ? `${source}/${container}` : kind,
    ).values(),
  ];
  const selected = new Set<LogEntry>();
  for (const [i, group] of groups.sort((a, b) => a.length - b.length).entries()) {
    const share = Math.floor((maxEntries - selected.size) / (groups.length - i));
    const ranked = group
      .map((entry) => ({ entry, distanceMs: distance(entry) }))
      .sort((a, b) => a.distanceMs - b.distanceMs);
    for (const { entry } of ranked.slice(0, share)) selected.add(entry);
  }
  return entries.filter((entry) => selected.has(entry)).sort((a, b) => a.atMs - b.atMs);
}
