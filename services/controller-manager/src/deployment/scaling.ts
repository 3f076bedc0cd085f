import type { ReplicaSet } from "@flotilla/api";
import { byRevision, DESIRED_REPLICAS, MAX_REPLICAS, numberAnnotation } from "./annotations.ts";
import { byCreation, getAvailableReplicas, getReplicas, type Rollout, sum } from "./rollout.ts";

/**
 * Scales the ReplicaSets to the Deployment's new size, even during a rollout (upstream's
 * proportional scaling).
 */
export function scaleStep(rollout: Rollout): void {
  const only = activeOrLatest(rollout);
  if (only) {
    rollout.scale(only, rollout.desired);
    return;
  }
  if (isSaturated(rollout)) {
    for (const set of rollout.oldSets) if (getReplicas(set) > 0) rollout.scale(set, 0);
    return;
  }
  if (rollout.isRolling) scaleProportionally(rollout);
}

/**
 * Returns the only ReplicaSet with pods, or the newest one if none has pods. Returns undefined if
 * several have pods.
 */
function activeOrLatest(rollout: Rollout): ReplicaSet | undefined {
  const active = rollout.allSets.filter((set) => getReplicas(set) > 0);
  if (active.length === 1) return active[0];
  if (active.length > 1) return undefined;
  return rollout.newSet ?? [...rollout.oldSets].sort(byRevision).at(-1);
}

function isSaturated(rollout: Rollout): boolean {
  const set = rollout.newSet;
  if (!set) return false;
  const { desired } = rollout;
  return (
    getReplicas(set) === desired &&
    numberAnnotation(set, DESIRED_REPLICAS) === desired &&
    getAvailableReplicas(set) === desired
  );
}

/**
 * Distributes the difference over all ReplicaSets with pods in proportion to their sizes. The
 * remainder from rounding goes to the largest.
 */
function scaleProportionally(rollout: Rollout): void {
  const { desired } = rollout;
  const active = rollout.allSets.filter((set) => getReplicas(set) > 0);
  const allowed = desired > 0 ? desired + rollout.maxSurge : 0;
  const toAdd = allowed - sum(active, getReplicas);
  // If two have the same size, the newer one comes first when scaling up, and the older one when
  // scaling down.
  const age = (a: ReplicaSet, b: ReplicaSet) => (toAdd > 0 ? byCreation(b, a) : byCreation(a, b));
  active.sort((a, b) => getReplicas(b) - getReplicas(a) || age(a, b));
  const sizes = new Map<ReplicaSet, number>();
  let added = 0;
  for (const set of active) {
    const share = toAdd === 0 ? 0 : proportion(rollout, set, toAdd, added);
    sizes.set(set, getReplicas(set) + share);
    added += share;
  }
  const largest = active[0];
  const largestSize = largest && sizes.get(largest);
  if (largest && largestSize !== undefined && toAdd !== 0) {
    sizes.set(largest, Math.max(0, largestSize + toAdd - added));
  }
  for (const [set, size] of sizes) rollout.scale(set, size);
}

function proportion(rollout: Rollout, set: ReplicaSet, toAdd: number, added: number): number {
  const share = fraction(rollout, set);
  const left = toAdd - added;
  return toAdd > 0 ? Math.min(share, left) : Math.max(share, left);
}

function fraction(rollout: Rollout, set: ReplicaSet): number {
  const size = getReplicas(set);
  if (rollout.desired === 0) return -size;
  const before = numberAnnotation(set, MAX_REPLICAS) ?? rollout.deployment.status?.replicas ?? 0;
  if (before === 0) return 0;
  return Math.round((size * (rollout.desired + rollout.maxSurge)) / before) - size;
}
