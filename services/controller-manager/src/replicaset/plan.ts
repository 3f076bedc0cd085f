import {
  findCondition,
  isPodActive,
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  isPodTerminating,
  matchesLabels,
  type Pod,
  type ReplicaSet,
  type Stored,
} from "@flotilla/api";
import {
  omitEmpty,
  type StatusCondition,
  withCondition,
  withoutCondition,
} from "@flotilla/controller";
import { pickForDeletion } from "./ranking.ts";

/** Maximum number of pods that one reconciliation creates or deletes. */
const BURST_REPLICAS = 500;

export type ReplicaSetStatus = NonNullable<ReplicaSet["status"]>;
export type PodAction =
  { kind: "none" } | { kind: "create"; count: number } | { kind: "delete"; pods: Stored<Pod>[] };

/**
 * Decides how many pods to create, or which ones to delete.
 * @param owned all pods of the ReplicaSet
 * @param related the pods of all ReplicaSets of its owner, if it has one
 */
export function planPods(
  set: ReplicaSet,
  owned: Stored<Pod>[],
  related: Pod[],
  nowMs: number,
): PodAction {
  if (set.metadata.deletionTimestamp !== undefined) return { kind: "none" };
  const active = owned.filter(isPodActive);
  const missing = (set.spec?.replicas ?? 1) - active.length;
  if (missing > 0) return { kind: "create", count: Math.min(missing, BURST_REPLICAS) };
  if (missing === 0) return { kind: "none" };
  return {
    kind: "delete",
    pods: pickForDeletion(
      active,
      related.filter(isPodActive),
      Math.min(-missing, BURST_REPLICAS),
      nowMs,
    ),
  };
}

/**
 * Builds the status from the pods.
 * @param failure the error that prevented the creation or deletion of a pod
 */
export function planStatus(
  set: ReplicaSet,
  owned: Pod[],
  nowMs: number,
  failure?: { action: PodAction["kind"]; message: string },
): ReplicaSetStatus {
  const active = owned.filter(isPodActive);
  const minReady = set.spec?.minReadySeconds ?? 0;
  const template = set.spec?.template?.metadata?.labels ?? {};

  let conditions = (set.status?.conditions ?? []) as StatusCondition[];
  const failed = findCondition(conditions, "ReplicaFailure");
  if (failure && !failed) {
    const reason = failure.action === "delete" ? "FailedDelete" : "FailedCreate";
    conditions = withCondition(
      conditions,
      { type: "ReplicaFailure", status: "True", reason, message: failure.message },
      nowMs,
    );
  } else if (!failure && failed) {
    conditions = withoutCondition(conditions, "ReplicaFailure");
  }

  const counts = omitEmpty({
    observedGeneration: set.metadata.generation,
    fullyLabeledReplicas: active.filter((pod) => matchesLabels(template, pod.metadata.labels))
      .length,
    readyReplicas: active.filter(isPodReady).length,
    availableReplicas: active.filter((pod) => isPodAvailable(pod, minReady, nowMs)).length,
    conditions,
  });
  const terminatingReplicas = owned.filter(
    (pod) => isPodTerminating(pod) && !isPodTerminal(pod),
  ).length;
  return { replicas: active.length, terminatingReplicas, ...counts } as ReplicaSetStatus;
}
