import type { Job, Pod } from "@flotilla/api";
import { TRACKING_FINALIZER } from "@flotilla/controller-manager";
import { type ObjectHistory, parseObject } from "../world/object-history.ts";

/**
 * Checks that each finished Job has counted each of its pods, and each of them once. A pod that was
 * deleted while it ran counts as failed, even if it succeeds before it is gone.
 */
export function checkJobs(objectHistory: ObjectHistory): string | undefined {
  const pods = new Map<string, Set<string>>();
  for (const event of objectHistory.changes("pods")) {
    if (event.type === "delete") continue;
    const pod = parseObject<Pod>(event);
    const owner = pod.metadata.ownerReferences?.find(({ kind }) => kind === "Job")?.uid;
    if (!owner) continue;
    const counted = pods.get(owner) ?? new Set();
    pods.set(owner, counted);
    if (event.prev === null) {
      counted.add(event.key);
    } else if (isSurplus(pod)) {
      counted.delete(event.key);
    }
  }
  for (const { metadata, status } of objectHistory.objects<Job>("jobs")) {
    const createdCount = pods.get(metadata.uid!)?.size ?? 0;
    const { succeeded = 0, failed = 0 } = status ?? {};
    if (succeeded + failed !== createdCount) {
      return `job ${metadata.name} has counted ${succeeded} pods that succeeded and ${failed} that failed, but there were ${createdCount} pods`;
    }
  }
  return undefined;
}

/**
 * Whether the Job controller discards a surplus pod, which can exist after a create whose response
 * was lost. As upstream, it removes the finalizer and deletes the pod without counting it.
 */
const isSurplus = ({ metadata, status }: Pod): boolean =>
  !metadata.finalizers?.includes(TRACKING_FINALIZER) &&
  !metadata.deletionTimestamp &&
  !["Succeeded", "Failed"].includes(status?.phase ?? "");
