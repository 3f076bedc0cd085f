import type * as z from "zod";
import type { Workflow } from "../flow/types.ts";
import type { EXPERIMENT_SCHEMA } from "./schema.ts";

type ExperimentFile = z.output<typeof EXPERIMENT_SCHEMA>;
type Spec = ExperimentFile["spec"];

/**
 * An experiment file (kind Experiment of flotilla.dev/v1alpha1) after defaulting. See
 * docs/guides/chaos.md.
 */
export interface Experiment extends ExperimentWithoutFaults {
  spec: Spec & { faults: Workflow };
}

/** The input of `flotilla chaos explore`, which draws the faults. */
export type ExperimentWithoutFaults = Pick<ExperimentFile, "metadata" | "spec">;

/** When a probe must succeed. It runs continuously in any case. */
export type Phase = Probe["when"][number];

/** A periodic check. It has exactly one method, such as `http` or `ready`. */
export type Probe = Spec["steadyState"][number];

/** Requests at a fixed rate, whose failures are counted. */
export type Load = Spec["load"][number];

/** Whether each HTTP request opens a connection, or reuses an idle one. */
export type Connections = Exclude<NonNullable<Load["http"]>["connections"], "both">;

export type HttpTarget = NonNullable<Probe["http"]>;

/** A path on a port of a Service. */
export type ServicePort = NonNullable<HttpTarget["service"]>;

/** Limits that every run must meet. chaos/runner/src/measure/metrics.ts defines the metrics. */
export type Limits = Omit<Expectations, "linearizable" | "watches" | "alerts">;

/** The limits for latency, and the percentile that each applies to. */
export const LATENCY_METRICS = new Map([
  ["latencyP50", "p50"],
  ["latencyP90", "p90"],
  ["latencyP95", "p95"],
  ["latencyP99", "p99"],
] as const);

export type Expectations = Spec["expect"];

/** An alert of a Prometheus server that the faults must cause to fire. */
export type ExpectedAlert = NonNullable<Expectations["alerts"]>[number];
