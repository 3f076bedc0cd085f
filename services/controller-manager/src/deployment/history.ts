import { byRevision } from "./annotations.ts";
import { getReplicas, type Rollout } from "./rollout.ts";

/** Deletes the oldest empty ReplicaSets beyond revisionHistoryLimit. */
export function cleanUpHistory(rollout: Rollout): void {
  const limit = rollout.deployment.spec?.revisionHistoryLimit ?? 10;
  const alive = rollout.oldSets.filter((set) => set.metadata.deletionTimestamp === undefined);
  const surplus = alive.length - limit;
  if (surplus <= 0) return;
  for (const set of alive.sort(byRevision).slice(0, surplus)) {
    const observed = (set.metadata.generation ?? 0) <= (set.status?.observedGeneration ?? 0);
    if ((set.status?.replicas ?? 0) === 0 && getReplicas(set) === 0 && observed) {
      rollout.delete(set);
    }
  }
}
