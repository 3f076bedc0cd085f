import { toleratesTaint } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type {
  AggregatedStatusItem,
  Cluster,
  EvictionTask,
  ResourceBinding,
} from "@flotilla/federation-api";

type Spec = ResourceBinding["spec"];

/**
 * The maximum time for which an evicted object stays in a cluster while it isn't healthy elsewhere.
 */
export const EVICTION_TIMEOUT_MS = 10 * 60_000;

/**
 * Returns when an object must be evicted from a cluster because of NoExecute taints, as a Unix time
 * in ms, or Infinity. As for pods, `tolerationSeconds` counts from when the taint was added.
 */
export function evictionTime({ spec }: Cluster, placement: Spec["placement"]): number {
  const times = (spec.taints ?? [])
    .filter(({ effect }) => effect === "NoExecute")
    .map((taint) => {
      const matching = (placement?.clusterTolerations ?? []).filter((toleration) =>
        toleratesTaint(toleration, taint),
      );
      if (matching.length === 0) return 0;
      const limits = matching
        .map(({ tolerationSeconds }) => tolerationSeconds)
        .filter((seconds) => seconds !== undefined)
        .map(Number);
      return limits.length === 0
        ? Infinity
        : Date.parse(taint.timeAdded ?? "") + Math.min(...limits) * 1000;
    });
  return Math.min(Infinity, ...times);
}

/**
 * Moves clusters whose toleration has expired from the targets to graceful eviction tasks, which
 * keep the object there until it runs elsewhere.
 */
export function withEvictions(
  spec: Spec,
  clusters: readonly Cluster[],
  nowMs: number,
): { spec: Spec; nextMs: number } {
  const targets = spec.clusters ?? [];

  const due = targets.map((target) => {
    const cluster = clusters.find(({ metadata }) => metadata.name === target.name);
    return { target, atMs: cluster ? evictionTime(cluster, spec.placement) : Infinity };
  });
  const evicted = due.filter(({ atMs }) => atMs <= nowMs).map(({ target }) => target.name);
  const nextMs = Math.min(
    Infinity,
    ...due.filter(({ atMs }) => atMs > nowMs).map(({ atMs }) => atMs),
  );
  if (evicted.length === 0) return { spec, nextMs };

  const tasks = evicted.map(
    (fromCluster): EvictionTask => ({
      fromCluster,
      purgeMode: spec.failover?.cluster?.purgeMode ?? "Gracefully",
      reason: "TaintUntolerated",
      producer: "TaintManager",
      creationTimestamp: rfc3339(nowMs),
    }),
  );
  return {
    spec: {
      ...spec,
      clusters: targets.filter(({ name }) => !evicted.includes(name)),
      gracefulEvictionTasks: [...(spec.gracefulEvictionTasks ?? []), ...tasks],
    },
    nextMs,
  };
}

/**
 * Removes finished eviction tasks: the object is healthy in all target clusters, or the task has
 * timed out.
 */
export function withoutDoneTasks(
  spec: Spec,
  observed: readonly AggregatedStatusItem[],
  isScheduled: boolean,
  nowMs: number,
): { spec: Spec; nextMs: number } {
  const tasks = spec.gracefulEvictionTasks ?? [];
  if (tasks.length === 0) return { spec, nextMs: Infinity };
  const targets = spec.clusters ?? [];
  const isHealthy = targets.every(({ name, replicas }) => {
    const item = observed.find(({ clusterName }) => clusterName === name);
    // The status may predate a scale-up.
    const running = item?.status?.["replicas"];
    return (
      item?.health === "Healthy" &&
      (replicas === undefined || running === undefined || running === replicas)
    );
  });
  const getDeadlineMs = ({ creationTimestamp }: EvictionTask) =>
    Date.parse(creationTimestamp) + EVICTION_TIMEOUT_MS;
  const left = tasks.filter(
    (task) => !(isScheduled && isHealthy && targets.length > 0) && getDeadlineMs(task) > nowMs,
  );
  const { gracefulEvictionTasks: _, ...rest } = spec;
  return {
    spec: left.length > 0 ? { ...rest, gracefulEvictionTasks: left } : rest,
    nextMs: Math.min(Infinity, ...left.map(getDeadlineMs)),
  };
}
