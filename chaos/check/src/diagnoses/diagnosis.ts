import type { ClientWorkloadResult, LogEntry, Problem, Sample } from "@flotilla/chaos-runner";
import type { Behavior, Request, Workload } from "../model/application.ts";
import type { DataStore } from "../model/data-store.ts";
import type { Patch } from "../model/patch.ts";
import type { ConnectionRecord, PodRecord, WorkRecord } from "../model/records.ts";
import type { Scenario } from "../model/scenario.ts";
import type { ReleaseRecord } from "../model/upgrade.ts";

/** Everything that is known about one run of a scenario. Times are on the monotonic clock. */
export interface Evidence extends Pick<Behavior, "calls" | "reached" | "consumers" | "baseline"> {
  scenario: Scenario;
  /** The requests that were repeated. */
  load: readonly Request[];
  /** The application's workloads, with the pods that they had during the run. */
  workloads: readonly ObservedWorkload[];
  /** The pods of the cluster's DNS and of its Ingress proxy, which requests depend on too. */
  addonPods: readonly PodRecord[];
  /** The connections that were open or attempted during the run. */
  connections: readonly ConnectionRecord[];
  /** An excerpt of the pods' logs, in chronological order and without the values of Secrets. */
  logs: readonly LogEntry[];
  /** When the fault or operation began, and when it ended. */
  startMs: number;
  faultEndMs: number;
  /** When the run ended. */
  endMs: number;
  /** The nodes that have lost power or lacked CPU, unless a primary's role has chosen them. */
  nodes: readonly string[];
  /** The data store whose primary the scenario hits. */
  store: DataStore | undefined;
  /** The history of the writes to it, or that of the user's own client. */
  writes: ClientWorkloadResult | undefined;
  /** What the upgrade or the rollback has done, if the scenario is one. */
  release: ObservedRelease | undefined;
  /** What has become of the acknowledged jobs, if the check file has `processed`. */
  work: WorkRecord | undefined;
  /** The operations that didn't complete. */
  blocked: readonly Problem[];
  /** Whether all requests and workloads worked again in the end. */
  hasRecovered: boolean;
  /** The number of requests that were sent. */
  requests: number;
  /** All failed requests, including those that other diagnoses explain. */
  failures: readonly Sample[];
  /** The time after which a request counts as failed. */
  requestTimeoutMs: number;
}

export interface ObservedWorkload extends Workload {
  pods: readonly PodRecord[];
  /** Why a pod couldn't be created during the run. */
  creationError?: string | undefined;
}

export interface ObservedRelease extends ReleaseRecord {
  /** The Services whose new definition doesn't fit the pods that were running. */
  changedServices: { service: string; workload: string; field: "selector" | "targetPort" }[];
}

/** A change to the manifests that should remove a flaw. The check tries whether it does. */
export interface Hypothesis {
  /** The change, as a phrase such as "a preStop hook on fpm". */
  change: string;
  /** What to change, in sentences. */
  advice: string;
  patches: Patch[];
  /** What else the patches change that no request exercises, as a sentence without a period. */
  caveat?: string;
  /** The patches only take effect if a pod takes longer than this to shut down. */
  minShutdownMs?: number;
  /** The cause that is shown if the patches help, if that isn't the diagnosis's own. */
  proves?: "no-prestop" | "no-readiness-probe" | "grace-period-too-short";
}

export interface Explanation {
  /** The ID of the workload to change. */
  workload?: string;
  /** The failed requests that this explanation accounts for. A flaw may have none. */
  failures: readonly Sample[];
  /** What the evidence shows, as a clause without a period. */
  text: string;
  /** Whether the evidence shows the cause directly. Otherwise the cause only fits the times. */
  isObserved?: boolean;
  /** Why the flaw has done no harm that was measured. It is then reported without failing the check. */
  harmless?: string | undefined;
  /** The patches to try, the most likely first. */
  hypotheses?: Hypothesis[];
  /** What to change if no patch helps, in sentences. */
  advice?: string;
}

export interface Diagnosis<Name extends string = string> {
  /** The name of the cause, by which users accept it. */
  readonly name: Name;
  /** Whether no change to the application could have prevented it. */
  readonly isUnavoidable?: true;
  /** Whether it keeps a rollout or a drain from completing. */
  readonly isBlocking?: true;
  /**
   * Returns an explanation for each occurrence of the cause. It must be pure.
   * @param failures the failed requests that no earlier diagnosis has explained
   */
  explain(evidence: Evidence, failures: readonly Sample[]): Explanation[];
}

export const defineDiagnosis = <const Name extends string>(diagnosis: Diagnosis<Name>) => diagnosis;

/** Collects the explanations of several candidates. `explain` returns undefined for a sound one. */
export function explainEach<T>(
  candidates: readonly T[],
  explain: (candidate: T) => Explanation | undefined,
): Explanation[] {
  return candidates.map(explain).filter((explanation) => explanation !== undefined);
}
