/** An API server's request counts since it started. */
export interface RequestCounts {
  reads: number;
  writes: number;
  errors: number;
  /** Watches that are open now. */
  watches: number;
}

/** A sample of one of the summed metrics. */
export interface Counter {
  metric: string;
  verb: string;
  code: string;
  value: number;
}

const READS = new Set(["GET", "LIST"]);
const OPEN = "apiserver_longrunning_requests";
/** The metrics that are summed. */
export const COUNTED = ["apiserver_request_total", OPEN] as const;
const LINE = new RegExp(`^(${COUNTED.join("|")})\\{(.*)\\} (\\d+)$`, "gm");

/** Parses the counters from an API server's /metrics. */
export function* parseCounters(metrics: string): Generator<Counter> {
  for (const [, metric, labels, value] of metrics.matchAll(LINE)) {
    const label = (name: string) => new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels!)?.[1] ?? "";
    yield { metric: metric!, verb: label("verb"), code: label("code"), value: Number(value) };
  }
}

/** Sums an API server's counters. Closed watches don't count as requests. */
export function requestCounts(counters: Iterable<Counter>): RequestCounts {
  const counts = { reads: 0, writes: 0, errors: 0, watches: 0 };
  for (const { metric, verb, code, value } of counters) {
    if (metric === OPEN) {
      counts.watches += value;
    } else if (verb !== "WATCH") {
      counts[READS.has(verb) ? "reads" : "writes"] += value;
      if (code.startsWith("5")) counts.errors += value;
    }
  }
  return counts;
}
