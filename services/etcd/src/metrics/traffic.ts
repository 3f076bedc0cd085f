import { exponentialBuckets, Histogram } from "@flotilla/base/prometheus.ts";

/** What was sent to one member, for the metrics. */
export class Traffic {
  sentBytes = 0;
  failures = 0;
  /** The pings' round-trip times in seconds, with etcd's buckets. */
  readonly roundTrip = new Histogram(exponentialBuckets(0.0001, 2, 16));
}
