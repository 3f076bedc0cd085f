import {
  addResourceLists,
  type Condition,
  findCondition,
  getApiVersion,
  isConditionTrue,
  type KubeObject,
  type Node,
  type Pod,
  podRequests,
  type ResourceList,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { Cluster, ClusterStatus, ClusterTaintPolicy } from "@flotilla/federation-api";
import type { FederationConfig } from "../context.ts";
import { matchesCluster } from "../placement/select.ts";

/** The result of a cluster health check. */
export type Health =
  { kind: "ready" } | { kind: "not-ready"; why: string } | { kind: "unreachable"; why: string };

/**
 * The latest health check outcome, and since when it has been unchanged, on the monotonic clock.
 */
export interface Streak {
  isReady: boolean;
  sinceMs: number;
}

export const withHealthResult = (
  streak: Streak | undefined,
  { kind }: Health,
  nowMs: number,
): Streak => {
  const isReady = kind === "ready";
  return streak?.isReady === isReady ? streak : { isReady, sinceMs: nowMs };
};

/**
 * Returns the Ready condition. It only changes after the failure or success threshold, so that a
 * short outage causes no failover. The first result applies immediately.
 */
export function readyCondition(
  before: Condition | undefined,
  health: Health,
  streak: Streak,
  nowMs: number,
  config: FederationConfig,
): Omit<Condition, "lastTransitionTime"> {
  const limitMs = streak.isReady
    ? config.clusterSuccessThresholdMs
    : config.clusterFailureThresholdMs;
  const isChange = before !== undefined && (before.status === "True") !== streak.isReady;
  if (isChange && nowMs - streak.sinceMs < limitMs) return before;
  const [status, reason, message] = {
    ready: ["True", "ClusterReady", "cluster is healthy and ready to accept workloads"],
    "not-ready": [
      "False",
      "ClusterNotReady",
      "cluster is reachable but health endpoint responded without ok",
    ],
    unreachable: ["False", "ClusterNotReachable", "cluster is not reachable"],
  }[health.kind] as [string, string, string];
  return {
    type: "Ready",
    status,
    reason,
    message: health.kind === "ready" ? message : `${message}: ${health.why}`,
  };
}

/** Summarizes a cluster's version, API resources and node resources. */
export function inventory(
  version: string,
  kinds: readonly ResourceType<KubeObject>[],
  nodes: readonly Node[],
  pods: readonly Pod[],
): Omit<ClusterStatus, "conditions"> {
  const sum = (lists: readonly ResourceList[]) =>
    lists.reduce<ResourceList>((all, one) => addResourceLists(all, one), {});

  const schedulable = nodes.filter(
    ({ spec }) =>
      !spec?.unschedulable &&
      !(spec?.taints ?? []).some(({ effect }) => effect !== "PreferNoSchedule"),
  );
  const usable = new Set(schedulable.map(({ metadata }) => metadata.name));
  const running = pods.filter(
    ({ status }) => status?.phase !== "Succeeded" && status?.phase !== "Failed",
  );
  const sumRequests = (list: readonly Pod[]) =>
    sum(list.map(({ spec }) => ({ ...podRequests(spec), pods: "1" })));

  return {
    kubernetesVersion: version,
    apiEnablements: [...Map.groupBy(kinds, getApiVersion)]
      .map(([groupVersion, types]) => ({
        groupVersion,
        resources: types.map(({ resource, kind }) => ({ name: resource, kind })),
      }))
      .sort((a, b) => (a.groupVersion < b.groupVersion ? -1 : 1)),
    nodeSummary: {
      totalNum: nodes.length,
      readyNum: nodes.filter(({ status }) => isConditionTrue(status?.conditions, "Ready")).length,
    },
    resourceSummary: {
      allocatable: sum(
        schedulable.map(({ status }) => (status?.allocatable ?? {}) as ResourceList),
      ),
      allocating: sumRequests(running.filter(({ spec }) => !spec?.nodeName)),
      allocated: sumRequests(running.filter(({ spec }) => usable.has(spec?.nodeName))),
    },
  };
}

const NOT_READY = "cluster.karmada.io/not-ready";

type Taints = NonNullable<Cluster["spec"]["taints"]>;

/**
 * Returns a cluster's desired taints: NoSchedule while it isn't ready, plus those from
 * ClusterTaintPolicies.
 */
export function computeTaints(
  cluster: Stored<Cluster>,
  policies: readonly ClusterTaintPolicy[],
  nowMs: number,
): Taints {
  const { conditions = [] } = cluster.status ?? {};
  let taints: Taints = cluster.spec.taints ?? [];

  const has = (key: string, effect: string) =>
    taints.some((taint) => taint.key === key && taint.effect === effect);
  const remove = (key: string, effect: string) => {
    if (has(key, effect)) {
      taints = taints.filter((taint) => taint.key !== key || taint.effect !== effect);
    }
  };

  const add = (taint: { key: string; value?: string; effect: string }) => {
    // As on nodes, only evictions need to know when a taint was added.
    const since = taint.effect === "NoExecute" ? { timeAdded: rfc3339(nowMs) } : {};
    if (!has(taint.key, taint.effect)) taints = [...taints, { ...taint, ...since }];
  };

  if (isConditionTrue(conditions, "Ready")) {
    remove(NOT_READY, "NoSchedule");
  } else {
    add({ key: NOT_READY, effect: "NoSchedule" });
  }

  const matches = (desired: ClusterTaintPolicy["spec"]["addOnConditions"] = []) =>
    desired.length > 0 &&
    desired.every(({ conditionType, operator, statusValues }) => {
      const status = findCondition(conditions, conditionType)?.status;
      if (status === undefined) return false;
      return operator === "In" ? statusValues.includes(status) : !statusValues.includes(status);
    });
  for (const { spec } of policies.filter((policy) =>
    matchesCluster(cluster, policy.spec.targetClusters),
  )) {
    if (matches(spec.addOnConditions)) spec.taints.forEach(add);
    if (matches(spec.removeOnConditions)) {
      for (const { key, effect } of spec.taints) remove(key, effect);
    }
  }
  return taints;
}
