import type { ReplicaSet } from "@flotilla/api";
import { assert } from "@flotilla/base";
import { cleanUpHistory } from "./history.ts";
import { newSetSize } from "./new-set.ts";
import { byCreation, getAvailableReplicas, getReplicas, type Rollout, sum } from "./rollout.ts";
import { isComplete } from "./status.ts";

/**
 * Takes one step of a rolling update: it scales the new ReplicaSet, or if that is not possible, the
 * old ones. Changes of the pods trigger the next step.
 */
export function rollingStep(rollout: Rollout): void {
  assert(rollout.newSet, "a rolling update has a new ReplicaSet");
  const { newSet } = rollout;
  if (scaleNewSet(rollout, newSet)) return;
  if (scaleDownOldSets(rollout, newSet)) return;
  if (isComplete(rollout)) cleanUpHistory(rollout);
}

/**
 * Takes one step of the strategy Recreate: new pods are only created after the last old one is
 * gone.
 */
export function recreateStep(
  rollout: Rollout,
  oldPodsRunning: boolean,
  createNew: () => void,
): void {
  let scaledDown = false;
  for (const set of rollout.oldSets) {
    if (getReplicas(set) > 0) scaledDown = rollout.scale(set, 0) || scaledDown;
  }
  // A ReplicaSet may count pods that the cache doesn't show yet.
  if (
    scaledDown ||
    oldPodsRunning ||
    rollout.oldSets.some((set) => (set.status?.replicas ?? 0) > 0)
  ) {
    return;
  }
  createNew();
  assert(rollout.newSet, "createNew has created the new ReplicaSet");
  rollout.scale(rollout.newSet, rollout.desired);
  if (isComplete(rollout)) cleanUpHistory(rollout);
}

function scaleNewSet(rollout: Rollout, set: ReplicaSet): boolean {
  const current = getReplicas(set);
  if (current === rollout.desired) return false;
  return rollout.scale(
    set,
    current > rollout.desired ? rollout.desired : newSetSize(rollout, current),
  );
}

function scaleDownOldSets(rollout: Rollout, newSet: ReplicaSet): boolean {
  const all = sum(rollout.allSets, getReplicas);
  if (sum(rollout.oldSets, getReplicas) === 0) return false;
  // The status of a ReplicaSet that has just been scaled down still counts pods that are about to
  // be deleted. The next step waits for its new status.
  if (
    rollout.oldSets.some(
      (set) => getReplicas(set) > 0 && getAvailableReplicas(set) > getReplicas(set),
    )
  ) {
    return false;
  }

  const minAvailable = rollout.desired - rollout.maxUnavailable;
  // New pods that are not available yet may still fail, so they don't allow the removal of old
  // pods.
  const newUnavailable = getReplicas(newSet) - getAvailableReplicas(newSet);
  const removable = all - minAvailable - newUnavailable;
  if (removable <= 0) return false;
  const cleaned = removeUnhealthy(rollout, removable);
  const scaled = removeHealthy(rollout, minAvailable);
  return cleaned || scaled;
}

/**
 * Removes old pods that are not available first. They don't contribute to availability, and
 * otherwise a bad rollout could block its own repair.
 */
function removeUnhealthy(rollout: Rollout, removable: number): boolean {
  let left = removable;
  let changed = false;
  for (const set of [...rollout.oldSets].sort(byCreation)) {
    const size = getReplicas(set);
    if (left <= 0) break;
    if (size === 0 || size === getAvailableReplicas(set)) continue;
    const scaleDownCount = Math.min(left, size - getAvailableReplicas(set));
    left -= scaleDownCount;
    changed = rollout.scale(set, size - scaleDownCount) || changed;
  }
  return changed;
}

function removeHealthy(rollout: Rollout, minAvailable: number): boolean {
  let left = sum(rollout.allSets, getAvailableReplicas) - minAvailable;
  let changed = false;
  for (const set of [...rollout.oldSets].sort(byCreation)) {
    if (left <= 0) break;
    const size = getReplicas(set);
    if (size === 0) continue;
    const scaleDownCount = Math.min(size, left);
    left -= scaleDownCount;
    changed = rollout.scale(set, size - scaleDownCount) || changed;
  }
  return changed;
}
