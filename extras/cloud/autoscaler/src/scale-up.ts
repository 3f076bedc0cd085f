import { controllerOf, findCondition, type Pod } from "@flotilla/api";
import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import { acceptsPods, isReady, Simulation } from "./fit.ts";
import { type Group, groupOf, isLeaving, type View } from "./view.ts";

export interface ScaleUp {
  group: Group;
  /** How many nodes it gets in addition. */
  delta: number;
  /** The pods for which they are. */
  pods: Pod[];
}

export interface ScaleUpPlan {
  scaleUp: ScaleUp | undefined;
  /** Pods for which no group can make a node, with the reason. */
  hopeless: { pod: Pod; why: string }[];
}

/** Whether the scheduler has found no node for a pod. Pods of DaemonSets belong to a certain node, so another one doesn't help. */
const isUnschedulable = (pod: Pod): boolean =>
  !pod.spec?.nodeName &&
  !pod.metadata.deletionTimestamp &&
  controllerOf(pod)?.kind !== "DaemonSet" &&
  findCondition(pod.status?.conditions, "PodScheduled")?.reason === "Unschedulable";

/**
 * Chooses the node group that grows, and by how much. Pods that fit on nodes that exist, or that are being made, wait for these. Of the
 * groups that can take the others, the one that takes the most pods wins, and then the one that needs the fewest nodes. Pure.
 */
export function planScaleUp(view: View): ScaleUpPlan {
  const { nodes, pods, groups } = view;
  const simulation = Simulation.of(view);
  const usable = simulation.nodes.filter(({ node }) => acceptsPods(node));
  const coming = groups.flatMap((group) => {
    const there = nodes.filter((node) => groupOf(node, [group]) && (isReady(node) || isLeaving(node))).length;
    return Array.from({ length: Math.max(0, group.target - there) }, () => simulation.addNode(group));
  });
  const candidates = [...usable, ...coming];
  const waiting = pods.filter(isUnschedulable).filter((pod) => !simulation.place(pod, candidates));
  if (waiting.length === 0) return { scaleUp: undefined, hopeless: [] };
  const options = groups.flatMap((group) => optionOf(group, waiting, simulation.fork()) ?? []);
  const [scaleUp] = options.sort((a, b) => b.pods.length - a.pods.length || a.delta - b.delta);
  const full = groups.filter(({ target, max }) => target >= max).length;
  const why = full > 0 ? `${full} max node group size reached` : "no node group has nodes on which it would fit";
  return { scaleUp, hopeless: waiting.flatMap((pod) => (scaleUp?.pods.includes(pod) ? [] : [{ pod, why }])) };
}

/** How many nodes a group needs for as many of these pods as it can take. Undefined if it can take none. */
function optionOf(group: Group, waiting: readonly Pod[], simulation: Simulation): ScaleUp | undefined {
  const added: NodeInfo[] = [];
  const taken = waiting.filter((pod) => {
    if (simulation.place(pod, added)) return true;
    if (group.target + added.length >= group.max) return false;
    const node = simulation.placeOnNewNode(pod, group);
    if (node) added.push(node);
    return node !== undefined;
  });
  return taken.length > 0 ? { group, delta: added.length, pods: taken } : undefined;
}
