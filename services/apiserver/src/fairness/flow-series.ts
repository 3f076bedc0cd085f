import { Histogram, type Labels } from "@flotilla/base/prometheus.ts";
import type { Rejection } from "./priority-level.ts";

/** Upstream's buckets (apiserver/pkg/util/flowcontrol/metrics). */
const SECONDS = [0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30];
const SEATS = [1, 2, 4, 8, 16, 32, 64, 100];

/** Counts the requests of one flow schema, for the metrics. */
export class FlowSeries {
  readonly labels: Labels;
  readonly waiting = { requests: 0, seats: 0 };
  readonly running = { requests: 0, seats: 0 };
  dispatched = 0;
  readonly rejected = new Map<Rejection, number>();
  readonly estimatedSeats = new Histogram(SEATS);
  readonly waitSeconds = { dispatched: new Histogram(SECONDS), rejected: new Histogram(SECONDS) };
  readonly runSeconds = { regular: new Histogram(SECONDS), watch: new Histogram(SECONDS) };

  constructor(schema: string, level: string) {
    this.labels = { flow_schema: schema, priority_level: level };
  }

  /** Adds a request to those that wait or run, or takes one away. */
  count(state: "waiting" | "running", requests: 1 | -1, seats: number): void {
    this[state].requests += requests;
    this[state].seats += requests * seats;
  }
}
