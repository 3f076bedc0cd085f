import { exponential, Histogram } from "./text.ts";

/** What was sent to one member, for the metrics. */
export class Traffic {
  sentBytes = 0;
  failures = 0;
  /** The pings' round-trip times in seconds, with etcd's buckets. */
  readonly roundTrip = new Histogram(exponential(0.0001, 2, 16));
}
