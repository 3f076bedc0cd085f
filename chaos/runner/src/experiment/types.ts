import type { Workflow } from "../flow/types.ts";

/** What an experiment file says (kind Experiment of flotilla.dev/v1alpha1), with defaults filled in. docs/guides/chaos.md explains it. */
export interface Experiment {
  metadata: { name: string };
  spec: {
    description?: string;
    /** What must hold before the fault, and again after it. */
    steadyState: Probe[];
    load: Load[];
    faults: Workflow;
    expect: Expectations;
    abortWhen?: { failingFor: string; probes?: string[] };
    /** With "none", kubelets start containers again at once during the experiment, however often they end. */
    restartBackOff: "default" | "none";
    runs: number;
    seed?: number;
  };
}

/** When a probe must work. It is repeated all the time in any case. */
export type Phase = "before" | "after" | "continuous";

/** A check that is repeated all the time. Exactly one of the fields below `when` is set. */
export interface Probe {
  name: string;
  interval: string;
  timeout: string;
  when: Phase[];
  http?: HttpTarget;
  tcp?: { host: string; port: number };
  command?: string[];
  ready?: { kind: "Node" | "Pod" | "Deployment" | "StatefulSet" | "DaemonSet"; namespace: string; name?: string; labelSelector?: string };
  /** Asks the cluster's DNS, or another server. */
  dns?: { name: string; type: "A" | "AAAA" | "SRV"; server?: string };
  /** A condition of objects, as `kubectl wait` checks it. `resource` is written as "deployments.v1.apps". */
  condition?: { resource: string; namespace?: string; name?: string; labelSelector?: string; type: string; status: string };
  /** Compares every value that a query returns. */
  prometheus?: { url?: string; service?: ServicePort; query: string; criteria: "==" | "!=" | "<" | "<=" | ">" | ">="; value: number };
}

/** Requests at a fixed rate, whose failures are counted. */
export interface Load {
  name: string;
  perSecond: number;
  clients: number;
  timeout: string;
  /** Reads with the resourceVersion "0" accept old data, and their age is measured. */
  api?: { verb: "read" | "write"; resourceVersion?: "0" };
  http?: HttpTarget;
  /** Clients of the store itself, whose history is judged. */
  store?: { reads: "linearizable" | "serializable" };
}

export interface HttpTarget {
  url?: string;
  service?: ServicePort;
  status: number;
}

/** A service that is reached from this machine, as `flotilla service NAME --url` does it. */
export interface ServicePort {
  namespace: string;
  name: string;
  path: string;
}

/** Limits that every run must keep. `measure/metrics.ts` explains what is measured. */
export interface Limits {
  detection?: string;
  endpoints?: string;
  election?: string;
  firstWrite?: string;
  firstGoodRequest?: string;
  rescheduling?: string;
  recovery: string;
  longestGap?: string;
  oldestAnswer?: string;
  failedRequests?: number;
}

export interface Expectations extends Limits {
  /** The answers that the clients of `store` loads got must be possible for a store without faults. */
  linearizable?: true;
  /** Watches of the store and of the API servers must show every change, once and in order. */
  watches?: "complete";
}
