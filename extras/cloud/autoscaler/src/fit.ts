import { isConditionTrue, isPodTerminal, type Node, type Pod } from "@flotilla/api";
import {
  filterResources,
  interPodAffinity,
  type Listers,
  NodeInfo,
  nodeAffinity,
  nodePorts,
  nodeUnschedulable,
  nodeVolumeLimits,
  type Plugin,
  podAmounts,
  podTopologySpread,
  Snapshot,
  taintToleration,
  volumeBinding,
  volumeRestrictions,
  volumeZone,
} from "@flotilla/api/scheduling/index.ts";
import { type Group, isMarkedForDeletion, type View } from "./view.ts";

/**
 * The scheduler's filters, except for those about devices and declared features, which a node
 * group's template doesn't describe.
 */
const FILTERS: readonly Plugin[] = [
  nodeUnschedulable,
  taintToleration,
  nodeAffinity,
  nodePorts,
  volumeRestrictions,
  nodeVolumeLimits,
  volumeBinding,
  volumeZone,
  podTopologySpread,
  interPodAffinity,
];

export const isReady = ({ status }: Node): boolean => isConditionTrue(status?.conditions, "Ready");

export const acceptsPods = (node: Node): boolean =>
  isReady(node) && !node.spec?.unschedulable && !isMarkedForDeletion(node);

/** A cluster snapshot in which nodes can be added and removed, and scheduling is simulated. */
export class Simulation {
  /**
   * Includes nodes that accept no pods, because their pods still count for affinity and topology
   * spread.
   */
  readonly nodes: NodeInfo[];
  private readonly listers: Listers;

  private constructor(nodes: NodeInfo[], listers: Listers) {
    this.nodes = nodes;
    this.listers = listers;
  }

  static of({ nodes, pods, listers }: View): Simulation {
    const byName = new Map(nodes.map((node) => [node.metadata.name, new NodeInfo(node)]));
    for (const pod of pods) if (!isPodTerminal(pod)) byName.get(pod.spec?.nodeName)?.add(pod);
    return new Simulation([...byName.values()], listers);
  }

  /**
   * Returns an independent copy.
   * @param without a node to leave out, with its pods
   */
  fork(without?: NodeInfo): Simulation {
    const nodes = this.nodes.filter((node) => node !== without).map((node) => node.without([]));
    return new Simulation(nodes, this.listers);
  }

  /** Adds an empty node from the group's template, with a unique name and hostname. */
  addNode({ template }: Group): NodeInfo {
    const name = `${template.metadata.name}-${this.nodes.length}`;
    const labels = { ...template.metadata.labels, "kubernetes.io/hostname": name };
    const node = new NodeInfo({ ...template, metadata: { ...template.metadata, name, labels } });
    this.nodes.push(node);
    return node;
  }

  /** Adds a node if the pod fits on it, and schedules the pod there. */
  placeOnNewNode(pod: Pod, group: Group): NodeInfo | undefined {
    const node = this.addNode(group);
    if (this.place(pod, [node])) return node;
    this.nodes.pop();
    return undefined;
  }

  /**
   * Schedules a pod on the first candidate that passes all filters. Returns false if there is none.
   */
  place(pod: Pod, candidates: readonly NodeInfo[]): boolean {
    const amounts = podAmounts(pod);
    const requested = Array.from(amounts.requested, ([name, amount]) => ({ name, amount }));
    const fitting = candidates.filter((node) => !filterResources(node, requested, () => false));
    if (fitting.length === 0) return false;
    const snapshot = Snapshot.of(this.nodes);
    const instances = FILTERS.map((plugin) =>
      plugin.begin({ pod, amounts, snapshot, listers: this.listers }),
    );
    const found = fitting.find((node) =>
      instances.every(
        ({ preFilterRejection: rejection, nodeNames, filter }) =>
          rejection === undefined && nodeNames?.has(node.name) !== false && !filter?.(node),
      ),
    );
    found?.add({ ...pod, spec: { ...pod.spec, nodeName: found.name } });
    return found !== undefined;
  }
}
