/** What an API server has counted since its start. */
export interface RequestCounts {
  reads: number;
  writes: number;
  errors: number;
  /** Watches that are open now. */
  watches: number;
}

/** A value of one of the metrics that are added up. */
export interface Counter {
  metric: string;
  verb: string;
  code: string;
  value: number;
}

const READS = new Set(["GET", "LIST"]);
const OPEN = "apiserver_longrunning_requests";
/** The metrics that are added up. */
export const COUNTED = ["apiserver_request_total", OPEN] as const;
const LINE = new RegExp(`^(${COUNTED.join("|")})\\{(.*)\\} (\\d+)$`, "gm");

/** Reads the counters on an API server's page /metrics. */
export function* countersOn(metrics: string): Generator<Counter> {
  for (const [, metric, labels, value] of metrics.matchAll(LINE)) {
    const label = (name: string) => new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels!)?.[1] ?? "";
    yield { metric: metric!, verb: label("verb"), code: label("code"), value: Number(value) };
  }
}

/** Adds up the counters of an API server. Ended watches don't count as requests. */
export function requestCounts(counters: Iterable<Counter>): RequestCounts {
  const counts = { reads: 0, writes: 0, errors: 0, watches: 0 };
  for (const { metric, verb, code, value } of counters) {
    if (metric === OPEN) counts.watches += value;
    else if (verb !== "WATCH") {
      counts[READS.has(verb) ? "reads" : "writes"] += value;
      if (code.startsWith("5")) counts.errors += value;
    }
  }
  return counts;
}
