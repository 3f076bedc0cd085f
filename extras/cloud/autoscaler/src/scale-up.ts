import { findCondition, getControllerRef, type Pod } from "@flotilla/api";
import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";
import { acceptsPods, isReady, Simulation } from "./fit.ts";
import { findGroup, type Group, isMarkedForDeletion, type View } from "./view.ts";

export interface ScaleUp {
  group: Group;
  /** The number of nodes to add. */
  delta: number;
  /** The pods that triggered the scale-up. */
  pods: Pod[];
}

export interface ScaleUpPlan {
  scaleUp: ScaleUp | undefined;
  /** Pods that the scale-up doesn't help, with the reason. */
  unhelped: { pod: Pod; why: string }[];
}

/**
 * Returns whether the scheduler has marked a pod unschedulable. DaemonSet pods are tied to one
 * node, so a new node doesn't help them.
 */
const isUnschedulable = (pod: Pod): boolean =>
  !pod.spec?.nodeName &&
  !pod.metadata.deletionTimestamp &&
  getControllerRef(pod)?.kind !== "DaemonSet" &&
  findCondition(pod.status?.conditions, "PodScheduled")?.reason === "Unschedulable";

/**
 * Chooses which node group to scale up, and by how much. Pods that fit on existing or upcoming
 * nodes are ignored. The group that fits the most remaining pods wins, with ties broken by the
 * fewest new nodes. Pure.
 */
export function planScaleUp(view: View): ScaleUpPlan {
  const { nodes, pods, groups } = view;
  const simulation = Simulation.of(view);
  const usable = simulation.nodes.filter(({ node }) => acceptsPods(node));
  const upcoming = groups.flatMap((group) => {
    const registered = nodes.filter(
      (node) => findGroup(node, [group]) && (isReady(node) || isMarkedForDeletion(node)),
    ).length;
    return Array.from({ length: Math.max(0, group.target - registered) }, () =>
      simulation.addNode(group),
    );
  });

  const candidates = [...usable, ...upcoming];
  const waiting = pods.filter(isUnschedulable).filter((pod) => !simulation.place(pod, candidates));
  if (waiting.length === 0) return { scaleUp: undefined, unhelped: [] };

  const options = groups
    .map((group) => estimateScaleUp(group, waiting, simulation.fork()))
    .filter((option) => option !== undefined);
  const [scaleUp] = options.sort((a, b) => b.pods.length - a.pods.length || a.delta - b.delta);
  const full = groups.filter(({ target, max }) => target >= max).length;
  const why =
    full > 0
      ? `${full} max node group size reached`
      : "no node group has nodes on which it would fit";
  return {
    scaleUp,
    unhelped: waiting.filter((pod) => !scaleUp?.pods.includes(pod)).map((pod) => ({ pod, why })),
  };
}

/**
 * Estimates how many nodes a group needs to fit as many of these pods as possible. Undefined if
 * none fits.
 */
function estimateScaleUp(
  group: Group,
  waiting: readonly Pod[],
  simulation: Simulation,
): ScaleUp | undefined {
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
