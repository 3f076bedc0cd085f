import { findUntoleratedTaint, type Stored } from "@flotilla/api";
import type { Cluster, ResourceBinding, TargetCluster } from "@flotilla/federation-api";
import { availableReplicas } from "./capacity.ts";
import { divideByWeight } from "./divide.ts";
import { matchesCluster } from "./select.ts";

type Spec = ResourceBinding["spec"];

export type Decision =
  | { kind: "scheduled"; clusters: TargetCluster[] }
  /** No cluster passes the filters. */
  | { kind: "no-fit"; message: string }
  /** The clusters have insufficient capacity, so the placement is unchanged. */
  | { kind: "no-capacity"; message: string };

const has = (spec: Spec, name: string): boolean =>
  (spec.clusters ?? []).some((target) => target.name === name);

/** Returns why a cluster is infeasible for an object, or undefined. The messages are Karmada's. */
function filterReason(cluster: Stored<Cluster>, spec: Spec): string | undefined {
  const { placement = {}, resource } = spec;
  const name = cluster.metadata.name;
  if (!matchesCluster(cluster, placement.clusterAffinity)) {
    return "cluster(s) did not match the placement cluster affinity constraint";
  }
  if (spec.gracefulEvictionTasks?.some(({ fromCluster }) => fromCluster === name)) {
    return "cluster(s) is in the process of eviction";
  }
  // A cluster that already has the object keeps it until it is evicted.
  if (has(spec, name)) return undefined;
  const taint = findUntoleratedTaint(cluster.spec.taints, placement.clusterTolerations, [
    "NoSchedule",
    "NoExecute",
  ]);
  if (taint) return `cluster(s) had untolerated taint {${taint.key}: ${taint.value ?? ""}}`;
  const isServed = (cluster.status?.apiEnablements ?? []).some(
    ({ groupVersion, resources }) =>
      groupVersion === resource.apiVersion && resources.some(({ kind }) => kind === resource.kind),
  );
  return isServed ? undefined : "cluster(s) did not have the API resource";
}

/** Returns whether all current target clusters are still feasible. */
export const targetsAreFeasible = (spec: Spec, clusters: readonly Stored<Cluster>[]): boolean =>
  clusters.every(
    (cluster) => !has(spec, cluster.metadata.name) || filterReason(cluster, spec) === undefined,
  );

/** Returns a message such as "0/3 clusters are available: 1 cluster(s) …, 2 cluster(s) …." */
function fitError(filterReasons: readonly string[]): string {
  if (filterReasons.length === 0) return "0/0 clusters are available: no clusters exist.";
  const counts = new Map<string, number>();
  for (const text of filterReasons) counts.set(text, (counts.get(text) ?? 0) + 1);
  const reasons = [...counts].map(([text, count]) => `${count} ${text}`).sort();
  return `0/${filterReasons.length} clusters are available: ${reasons.join(", ")}.`;
}

/**
 * Chooses the clusters for an object, and the replica count for each.
 * @param fromScratch whether to ignore the current assignment. Otherwise, as few replicas as
 *   possible move
 */
export function schedule(
  spec: Spec,
  clusters: readonly Stored<Cluster>[],
  fromScratch = false,
): Decision {
  const filtered = clusters
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .map((cluster) => ({ cluster, why: filterReason(cluster, spec) }));
  const feasible = filtered.filter(({ why }) => why === undefined).map(({ cluster }) => cluster);
  if (feasible.length === 0) {
    const reasons = filtered.map(({ why }) => why).filter((why) => why !== undefined);
    return { kind: "no-fit", message: fitError(reasons) };
  }

  const { replicas = 0, placement } = spec;
  const strategy = placement?.replicaScheduling;
  const named = (extra: { replicas?: number }) =>
    feasible.map(({ metadata }) => ({ name: metadata.name, ...extra }));
  if (replicas === 0) return { kind: "scheduled", clusters: named({}) };
  if (!isDivided(spec)) return { kind: "scheduled", clusters: named({ replicas }) };

  if (
    strategy?.replicaDivisionPreference !== "Aggregated" &&
    !strategy?.weightPreference?.dynamicWeight
  ) {
    const list = strategy?.weightPreference?.staticWeightList ?? [];
    const weights = feasible.map((cluster) => ({
      name: cluster.metadata.name,
      weight: Math.max(
        0,
        ...list
          .filter(({ targetCluster }) => matchesCluster(cluster, targetCluster))
          .map(({ weight }) => weight),
      ),
    }));
    const equal = weights.every(({ weight }) => weight === 0);
    return scheduled(
      divideByWeight(replicas, equal ? weights.map((one) => ({ ...one, weight: 1 })) : weights),
    );
  }

  return divideByCapacity(spec, feasible, fromScratch);
}

const scheduled = (clusters: TargetCluster[]): Decision => ({
  kind: "scheduled",
  clusters: clusters.filter(({ replicas = 0 }) => replicas > 0),
});

/**
 * Returns whether replicas are divided among clusters. Objects without replicas go to all feasible
 * clusters.
 */
export const isDivided = ({ placement, replicas = 0 }: Spec): boolean =>
  replicas > 0 &&
  placement?.replicaScheduling !== undefined &&
  placement.replicaScheduling.replicaSchedulingType !== "Duplicated";

/**
 * Divides replicas by the clusters' available capacity. Only the difference from the current
 * replica count is assigned.
 */
function divideByCapacity(
  spec: Spec,
  feasible: readonly Stored<Cluster>[],
  fromScratch: boolean,
): Decision {
  const { replicas = 0, placement, replicaRequirements } = spec;

  const names = new Set(feasible.map(({ metadata }) => metadata.name));
  const before = (spec.clusters ?? []).filter(({ name }) => names.has(name));
  const existing = fromScratch ? [] : before;
  const placed = existing.reduce((sum, target) => sum + (target.replicas ?? 0), 0);
  if (placed === replicas) return scheduled(existing);
  if (placed > replicas) {
    return scheduled(
      divideByWeight(
        replicas,
        existing.map(({ name, replicas: weight = 0 }) => ({ name, weight })),
      ),
    );
  }

  const missing = replicas - placed;
  const countIn = (list: readonly TargetCluster[], name: string) =>
    list.find((target) => target.name === name)?.replicas ?? 0;
  let capacities = feasible
    .map((cluster) => {
      const name = cluster.metadata.name;
      // When rescheduling from scratch, the capacity used by the current replicas is available,
      // too.
      return {
        name,
        weight:
          availableReplicas(cluster, replicaRequirements?.resourceRequest) +
          (fromScratch ? countIn(before, name) : 0),
      };
    })
    .sort((a, b) => b.weight - a.weight);

  const total = capacities.reduce((sum, { weight }) => sum + weight, 0);
  if (total < missing) {
    return {
      kind: "no-capacity",
      message: `Clusters available replicas ${total} are not enough to schedule.`,
    };
  }

  if (placement?.replicaScheduling?.replicaDivisionPreference === "Aggregated") {
    capacities = fewest(capacities, missing, (name) => countIn(existing, name) > 0);
  }
  const added = divideByWeight(missing, capacities);
  return scheduled(
    [...names].map((name) => ({ name, replicas: countIn(existing, name) + countIn(added, name) })),
  );
}

/**
 * Returns the shortest prefix of clusters with enough capacity. Those that already have replicas
 * come first.
 */
function fewest<T extends { name: string; weight: number }>(
  capacities: readonly T[],
  missing: number,
  isUsed: (name: string) => boolean,
): T[] {
  const ordered = [
    ...capacities.filter(({ name }) => isUsed(name)),
    ...capacities.filter(({ name }) => !isUsed(name)),
  ];
  let sum = 0;
  const enough = ordered.findIndex(({ weight }) => (sum += weight) >= missing);
  return ordered.slice(0, enough + 1);
}
