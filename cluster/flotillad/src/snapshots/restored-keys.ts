import { isConditionTrue, type Node, type Pod } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { editObjects, getKeyPath, listObjects } from "./objects.ts";

/**
 * The control plane's leases. Their holders are gone, and their successors would wait until they
 * expire.
 */
const STALE_LEASE =
  /^(masterleases\/.*|leases\/kube-system\/(kube-scheduler|kube-controller-manager|addon-controllers))$/;
const READY_CONDITIONS = ["Ready", "ContainersReady"];

/**
 * Returns the keys with which etcd starts after a restore. Pure.
 * @param afterRevision all keys get later revisions than this, in their old order. So no object's
 *   resourceVersion goes back
 */
export function restoredKeys(
  saved: readonly KeyLine[],
  afterRevision: number,
  nowMs: number,
): KeyLine[] {
  const current = saved.filter((line) => !STALE_LEASE.test(getKeyPath(line)));
  const keys = editObjects<Pod>(current, "pods/", (pod) => markNotReady(pod, nowMs));
  const revisions = [
    ...new Set(keys.flatMap(({ createRevision, modRevision }) => [createRevision, modRevision])),
  ].sort((a, b) => a - b);
  const ranks = new Map(revisions.map((revision, rank) => [revision, rank + 1]));
  const renumber = (revision: number) => afterRevision + (ranks.get(revision) ?? 0);
  return keys.map((line) => ({
    ...line,
    createRevision: renumber(line.createRevision),
    modRevision: renumber(line.modRevision),
  }));
}

/**
 * Marks a pod as not ready. No container runs after a restore. The node lifecycle controller does
 * the same with the pods of a node that is down.
 */
export function markNotReady({ status }: Pod, nowMs: number): void {
  for (const condition of status?.conditions ?? []) {
    if (!READY_CONDITIONS.includes(condition.type) || condition.status !== "True") continue;
    condition.status = "False";
    condition.lastTransitionTime = rfc3339(nowMs);
  }
}

/** Returns the UIDs of the pods that were Ready, except on nodes that were down or deleted. */
export function readyPods(saved: readonly KeyLine[], down: readonly string[]): string[] {
  const nodes = new Set(listObjects<Node>(saved, "minions").map(({ metadata }) => metadata.name));
  for (const name of down) nodes.delete(name);

  return listObjects<Pod>(saved, "pods")
    .filter(
      ({ spec, status }) =>
        isConditionTrue(status?.conditions, "Ready") && nodes.has(spec?.nodeName),
    )
    .map(({ metadata }) => metadata.uid)
    .filter((uid) => typeof uid === "string");
}
