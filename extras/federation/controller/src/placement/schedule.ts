import { findUntoleratedTaint, type Stored } from "@flotilla/api";
import type { Cluster, ResourceBinding, TargetCluster } from "@flotilla/federation-api";
import { roomFor } from "./capacity.ts";
import { divideByWeight } from "./divide.ts";
import { matchesCluster } from "./select.ts";

type Spec = ResourceBinding["spec"];

export type Decision =
  | { kind: "scheduled"; clusters: TargetCluster[] }
  /** No cluster may have the object. */
  | { kind: "no-fit"; message: string }
  /** The clusters don't have enough room, so everything stays as it is. */
  | { kind: "no-room"; message: string };

const has = (spec: Spec, name: string): boolean => (spec.clusters ?? []).some((target) => target.name === name);

/** Says why a cluster can't have an object, or returns undefined if it can. The words are Karmada's. */
function obstacle(cluster: Stored<Cluster>, spec: Spec): string | undefined {
  const { placement = {}, resource } = spec;
  const name = cluster.metadata.name;
  if (!matchesCluster(cluster, placement.clusterAffinity)) return "cluster(s) did not match the placement cluster affinity constraint";
  if (spec.gracefulEvictionTasks?.some(({ fromCluster }) => fromCluster === name)) return "cluster(s) is in the process of eviction";
  // A cluster that has the object already keeps it. Only an eviction takes it away.
  if (has(spec, name)) return undefined;
  const taint = findUntoleratedTaint(cluster.spec.taints, placement.clusterTolerations, ["NoSchedule", "NoExecute"]);
  if (taint) return `cluster(s) had untolerated taint {${taint.key}: ${taint.value ?? ""}}`;
  const isServed = (cluster.status?.apiEnablements ?? []).some(
    ({ groupVersion, resources }) => groupVersion === resource.apiVersion && resources.some(({ kind }) => kind === resource.kind),
  );
  return isServed ? undefined : "cluster(s) did not have the API resource";
}

/** Whether every cluster that has an object may keep it. */
export const staysInPlace = (spec: Spec, clusters: readonly Stored<Cluster>[]): boolean =>
  clusters.every((cluster) => !has(spec, cluster.metadata.name) || obstacle(cluster, spec) === undefined);

/** "0/3 clusters are available: 1 cluster(s) …, 2 cluster(s) …." */
function fitError(obstacles: readonly string[]): string {
  if (obstacles.length === 0) return "0/0 clusters are available: no clusters exist.";
  const counts = new Map<string, number>();
  for (const text of obstacles) counts.set(text, (counts.get(text) ?? 0) + 1);
  const reasons = [...counts].map(([text, count]) => `${count} ${text}`).sort();
  return `0/${obstacles.length} clusters are available: ${reasons.join(", ")}.`;
}

/**
 * Chooses the clusters for an object, and how many replicas each of them gets.
 * @param afresh whether to forget the present distribution. Otherwise, as few replicas as possible move
 */
export function schedule(spec: Spec, clusters: readonly Stored<Cluster>[], afresh = false): Decision {
  const judged = clusters
    .filter(({ metadata }) => !metadata.deletionTimestamp)
    .map((cluster) => ({ cluster, why: obstacle(cluster, spec) }));
  const fitting = judged.filter(({ why }) => why === undefined).map(({ cluster }) => cluster);
  if (fitting.length === 0) return { kind: "no-fit", message: fitError(judged.map(({ why }) => why!)) };
  const { replicas = 0, placement } = spec;
  const strategy = placement?.replicaScheduling;
  const named = (extra: { replicas?: number }) => fitting.map(({ metadata }) => ({ name: metadata.name, ...extra }));
  if (replicas === 0) return { kind: "scheduled", clusters: named({}) };
  if (!isDivided(spec)) return { kind: "scheduled", clusters: named({ replicas }) };
  if (strategy?.replicaDivisionPreference !== "Aggregated" && !strategy?.weightPreference?.dynamicWeight) {
    const list = strategy?.weightPreference?.staticWeightList ?? [];
    const weights = fitting.map((cluster) => ({
      name: cluster.metadata.name,
      weight: Math.max(0, ...list.filter(({ targetCluster }) => matchesCluster(cluster, targetCluster)).map(({ weight }) => weight)),
    }));
    const equal = weights.every(({ weight }) => weight === 0);
    return scheduled(divideByWeight(replicas, equal ? weights.map((one) => ({ ...one, weight: 1 })) : weights));
  }
  return byRoom(spec, fitting, afresh);
}

const scheduled = (clusters: TargetCluster[]): Decision => ({
  kind: "scheduled",
  clusters: clusters.filter(({ replicas = 0 }) => replicas > 0),
});

/** Whether the clusters share the replicas. Objects without replicas are always in all clusters that fit. */
export const isDivided = ({ placement, replicas = 0 }: Spec): boolean =>
  replicas > 0 && placement?.replicaScheduling !== undefined && placement.replicaScheduling.replicaSchedulingType !== "Duplicated";

/** Divides replicas by the room that clusters have. Only the difference to the present number of replicas is placed. */
function byRoom(spec: Spec, fitting: readonly Stored<Cluster>[], afresh: boolean): Decision {
  const { replicas = 0, placement, replicaRequirements } = spec;
  const names = new Set(fitting.map(({ metadata }) => metadata.name));
  const before = (spec.clusters ?? []).filter(({ name }) => names.has(name));
  const present = afresh ? [] : before;
  const placed = present.reduce((sum, target) => sum + (target.replicas ?? 0), 0);
  if (placed === replicas) return scheduled(present);
  if (placed > replicas)
    return scheduled(
      divideByWeight(
        replicas,
        present.map(({ name, replicas: weight = 0 }) => ({ name, weight })),
      ),
    );
  const missing = replicas - placed;
  const countIn = (list: readonly TargetCluster[], name: string) => list.find((target) => target.name === name)?.replicas ?? 0;
  let rooms = fitting
    .map((cluster) => {
      const name = cluster.metadata.name;
      // Replicas that may move leave room where they are now.
      return { name, weight: roomFor(cluster, replicaRequirements?.resourceRequest) + (afresh ? countIn(before, name) : 0) };
    })
    .sort((a, b) => b.weight - a.weight);
  const total = rooms.reduce((sum, { weight }) => sum + weight, 0);
  if (total < missing) return { kind: "no-room", message: `Clusters available replicas ${total} are not enough to schedule.` };
  if (placement?.replicaScheduling?.replicaDivisionPreference === "Aggregated")
    rooms = fewest(rooms, missing, (name) => countIn(present, name) > 0);
  const added = divideByWeight(missing, rooms);
  return scheduled([...names].map((name) => ({ name, replicas: countIn(present, name) + countIn(added, name) })));
}

/** Returns the first clusters that together have enough room. Those that have replicas already come first. */
function fewest<T extends { name: string; weight: number }>(rooms: readonly T[], missing: number, isUsed: (name: string) => boolean): T[] {
  const ordered = [...rooms.filter(({ name }) => isUsed(name)), ...rooms.filter(({ name }) => !isUsed(name))];
  let sum = 0;
  const enough = ordered.findIndex(({ weight }) => (sum += weight) >= missing);
  return ordered.slice(0, enough + 1);
}
