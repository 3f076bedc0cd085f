import { isConditionTrue, isPodTerminal, type Node, type Pod, type Stored } from "@flotilla/api";
import { hasOutOfServiceTaint } from "../shared/out-of-service.ts";

export interface GcPlan {
  /** Finished pods beyond the threshold: first the evicted ones, then the oldest. */
  terminated: Stored<Pod>[];
  /**
   * Pods on nodes that are not in the cache. The server must confirm that the node is gone before
   * they are deleted.
   */
  orphaned: Stored<Pod>[];
  /** Pods that were deleted before they were scheduled, so that no kubelet will finalize them. */
  unscheduledTerminating: Stored<Pod>[];
  /**
   * Terminating pods on a node that is not ready and that an administrator has declared out of
   * service.
   */
  outOfService: Stored<Pod>[];
}

export function planPodGc(
  pods: Stored<Pod>[],
  nodes: Map<string, Node>,
  terminatedThreshold: number,
): GcPlan {
  const finished = pods.filter((p) => isPodTerminal(p) && !p.metadata.deletionTimestamp);
  const surplus = terminatedThreshold > 0 ? Math.max(0, finished.length - terminatedThreshold) : 0;
  const terminating = pods.filter((p) => p.metadata.deletionTimestamp !== undefined);
  return {
    terminated: finished.sort(byEvictionAndCreation).slice(0, surplus),
    orphaned: pods.filter((p) => p.spec?.nodeName && !nodes.has(p.spec.nodeName)),
    unscheduledTerminating: terminating.filter((p) => !p.spec?.nodeName),
    outOfService: terminating.filter((p) => isOutOfService(nodes.get(p.spec?.nodeName ?? ""))),
  };
}

const isEvicted = ({ status }: Pod): boolean =>
  status?.phase === "Failed" && status.reason === "Evicted";

const byEvictionAndCreation = (a: Pod, b: Pod): number =>
  Number(isEvicted(b)) - Number(isEvicted(a)) ||
  (a.metadata.creationTimestamp ?? "").localeCompare(b.metadata.creationTimestamp ?? "");

/**
 * Returns whether a node is not ready and has the out-of-service taint. The kubelet of a ready node
 * still runs its pods, so they must not vanish before it has stopped them.
 */
const isOutOfService = (node: Node | undefined): boolean =>
  !isConditionTrue(node?.status?.conditions, "Ready") && hasOutOfServiceTaint(node);
