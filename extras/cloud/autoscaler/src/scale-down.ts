import {
  getControllerRef,
  isMirrorPod,
  isPodTerminal,
  type Node,
  type Pod,
  podRequests,
  quantityMilliValue,
} from "@flotilla/api";
import { acceptsPods, Simulation } from "./fit.ts";
import { findGroup, type Group, type View } from "./view.ts";

const DISABLED = "cluster-autoscaler.kubernetes.io/scale-down-disabled";
const SAFE = "cluster-autoscaler.kubernetes.io/safe-to-evict";

/** Returns whether a pod terminates with its node and needs no rescheduling. */
export const staysWithNode = (pod: Pod): boolean =>
  isPodTerminal(pod) || isMirrorPod(pod) || getControllerRef(pod)?.kind === "DaemonSet";

/**
 * Returns whether a pod can be moved to another node. Pods without a controller, with local storage
 * or in kube-system block scale-down, unless annotated as safe to evict.
 */
export function canMove({ metadata, spec, ...pod }: Pod): boolean {
  const safe = metadata.annotations?.[SAFE];
  if (safe !== undefined) return safe === "true";
  const hasLocalData = spec?.volumes?.some(
    ({ emptyDir, hostPath }) => (emptyDir && emptyDir.medium !== "Memory") || hostPath,
  );
  return (
    getControllerRef({ ...pod, metadata }) !== undefined &&
    !hasLocalData &&
    metadata.namespace !== "kube-system"
  );
}

/**
 * Returns the ratio of pod requests to the node's allocatable resources, for CPU or memory,
 * whichever is higher.
 */
export function utilization(node: Node, pods: readonly Pod[]): number {
  const usagePercent = (name: string) => {
    const sum = pods.reduce(
      (total, { spec }) => total + quantityMilliValue(podRequests(spec)[name] ?? "0"),
      0,
    );
    return sum / Math.max(1, quantityMilliValue(node.status?.allocatable?.[name] ?? "0"));
  };
  return Math.max(usagePercent("cpu"), usagePercent("memory"));
}

/**
 * Returns the nodes that could each be removed: they are underutilized, and their pods fit on other
 * nodes. Pure.
 * @param threshold nodes with at least this utilization are kept
 */
export function unneededNodes(view: View, threshold: number): { node: Node; group: Group }[] {
  const simulation = Simulation.of(view);
  const usable = simulation.nodes.filter(({ node }) => acceptsPods(node));
  const unneeded = [];
  for (const info of usable) {
    const { node } = info;
    const group = findGroup(node, view.groups);
    if (!group || group.target <= group.min || node.metadata.annotations?.[DISABLED] === "true") {
      continue;
    }
    const pods = [...info.pods.values()].map(({ pod }) => pod);
    if (utilization(node, pods) >= threshold) continue;
    const moving = pods.filter((pod) => !staysWithNode(pod));
    if (!moving.every(canMove)) continue;
    const rest = simulation.fork(info);
    const others = rest.nodes.filter((other) => acceptsPods(other.node));
    if (moving.every((pod) => rest.place(pod, others))) unneeded.push({ node, group });
  }
  return unneeded;
}
