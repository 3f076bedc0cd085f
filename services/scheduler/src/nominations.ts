import type { Pod } from "@flotilla/api";
import { type NodeInfo, podKey, type Snapshot } from "@flotilla/api/scheduling/index.ts";

/**
 * Tracks the nominated pods (upstream's PodNominator). Until a nominated pod is bound or deleted,
 * its resources on the node are reserved against pods of the same or lower priority.
 */
export class PodNominator {
  private readonly byPod = new Map<string, { pod: Pod; nodeName: string }>();

  set(pod: Pod, nodeName: string): void {
    this.byPod.set(podKey(pod), { pod, nodeName });
  }

  remove(pod: Pod): void {
    this.byPod.delete(podKey(pod));
  }

  /**
   * Removes and returns the nominations of pods with lower priority to a node on which `pod` will
   * be placed. They may fit elsewhere by now.
   */
  removeLowerPriority(pod: Pod, nodeName: string): Pod[] {
    const lower = [...this.byPod.values()].filter(
      (n) => n.nodeName === nodeName && (n.pod.spec.priority ?? 0) < (pod.spec.priority ?? 0),
    );
    for (const { pod: outranked } of lower) this.remove(outranked);
    return lower.map((n) => n.pod);
  }

  /**
   * Returns the cluster as `pod` must see it: including the nominated pods of the same or higher
   * priority.
   */
  apply(snapshot: Snapshot, pod: Pod): Snapshot {
    const selfKey = podKey(pod);
    const counted = [...this.byPod].filter(
      ([key, n]) => key !== selfKey && (n.pod.spec.priority ?? 0) >= (pod.spec.priority ?? 0),
    );
    if (counted.length === 0) return snapshot;
    const byNode = Map.groupBy(counted, ([, { nodeName }]) => nodeName);
    const copies = new Map<NodeInfo, NodeInfo>();
    for (const node of snapshot.nodes) {
      const nominees = byNode.get(node.name);
      if (!nominees) continue;
      const copy = node.without([]);
      for (const [key, nominee] of nominees) {
        copy.add(nominee.pod);
        copy.nominated.add(key);
      }
      copies.set(node, copy);
    }
    return snapshot.replace(copies);
  }
}
