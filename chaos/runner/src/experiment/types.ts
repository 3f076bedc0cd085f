import type { Workflow } from "../flow/types.ts";
import type { ExploreSpec } from "./explore-schema.ts";
import type { Role } from "./roles.ts";
import type { CheckSpec, WorkloadSpec } from "./workload-types.ts";

/**
 * An experiment file (kind Experiment of flotilla.dev/v1alpha1) after defaulting. See
 * docs/guides/chaos.md.
 */
export interface Experiment {
  metadata: { name: string };
  spec: {
    description?: string;
    /** What must hold before the fault, and again after it. */
    steadyState: Probe[];
    load: Load[];
    workloads: WorkloadSpec[];
    /** Commands that run between the steady state and the first fault. */
    beforeFaults?: { name: string; command: string[]; timeout: string }[];
    checks: CheckSpec[];
    roles: Role[];
    faults: Workflow;
    explore: ExploreSpec;
    expect: Expectations;
    abortWhen?: { failingFor: string; probes?: string[] };
    /** With "none", kubelets restart containers without backoff during the experiment. */
    restartBackOff: "default" | "none";
    /** The snapshot from which each run starts. */
    snapshot?: string;
    runs: number;
    seed?: number;
  };
}

/** The input of `flotilla chaos explore`, which draws the faults. */
export interface ExperimentWithoutFaults extends Omit<Experiment, "spec"> {
  spec: Omit<Experiment["spec"], "faults"> & { faults?: Workflow };
}

/** When a probe must succeed. It runs continuously in any case. */
export type Phase = "before" | "after" | "continuous";

/** A periodic check. Exactly one of the fields below `when` is set. */
export interface Probe {
  name: string;
  interval: string;
  timeout: string;
  when: Phase[];
  http?: HttpTarget;
  tcp?: { host: string; port: number };
  command?: string[];
  ready?: {
    kind: "Node" | "Pod" | "Deployment" | "StatefulSet" | "DaemonSet";
    namespace: string;
    name?: string;
    labelSelector?: string;
  };
  /** Queries the cluster DNS, or another server. */
  dns?: { name: string; type: "A" | "AAAA" | "SRV"; server?: string };
  /**
   * A condition of objects, as `kubectl wait` checks it. `resource` is written as
   * "deployments.v1.apps".
   */
  condition?: {
    resource: string;
    namespace?: string;
    name?: string;
    labelSelector?: string;
    type: string;
    status: string;
  };
  /** Compares every value that a query returns. */
  prometheus?: {
    url?: string;
    service?: ServicePort;
    query: string;
    criteria: "==" | "!=" | "<" | "<=" | ">" | ">=";
    value: number;
  };
}

/** Requests at a fixed rate, whose failures are counted. */
export interface Load {
  name: string;
  perSecond: number;
  clients: number;
  timeout: string;
  /** Reads with resourceVersion "0" accept stale data, whose staleness is measured. */
  api?: { verb: "read" | "write"; resourceVersion?: "0" };
  http?: HttpTarget & { connections: Connections | "both" };
  /** etcd clients whose history is checked. */
  etcd?: { reads: "linearizable" | "serializable" };
}

/** Whether each HTTP request opens a connection, or reuses an idle one. */
export type Connections = "new" | "keep-alive";

export interface HttpTarget {
  url?: string;
  service?: ServicePort;
  status: number;
}

/** The first TCP port of a Service. */
export interface ServicePort {
  namespace: string;
  name: string;
  path: string;
}

/** Limits that every run must meet. See `measure/metrics.ts` for the metrics. */
export interface Limits {
  detection?: string;
  endpoints?: string;
  election?: string;
  firstWrite?: string;
  firstGoodRequest?: string;
  rescheduling?: string;
  recovery: string;
  longestGap?: string;
  staleness?: string;
  downtime?: string;
  dataLoss?: string;
  failedRequests?: number;
  /** A percentage, such as "0.5%". */
  errorRate?: string;
  latencyP50?: string;
  latencyP90?: string;
  latencyP95?: string;
  latencyP99?: string;
  notReadyNodes?: number;
  /** In nodes per second. */
  evictionRate?: { min: number; max: number };
}

/** The limits for latency, and the percentile that each applies to. */
export const LATENCY_METRICS = new Map([
  ["latencyP50", "p50"],
  ["latencyP90", "p90"],
  ["latencyP95", "p95"],
  ["latencyP99", "p99"],
] as const);

export interface Expectations extends Limits {
  /** The history of the etcd clients must be linearizable. */
  linearizable?: true;
  /** Watches on etcd and on the API servers must deliver every change, once and in order. */
  watches?: "complete";
  alerts?: ExpectedAlert[];
}

/** An alert of a Prometheus server that the faults must cause to fire. */
export interface ExpectedAlert {
  name: string;
  /** Counts from the first fault. */
  within: string;
  /** Labels that the firing alert must have. */
  labels?: Record<string, string>;
  prometheus: { url?: string; service?: ServicePort };
}
