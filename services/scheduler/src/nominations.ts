import type { Pod } from "@flotilla/api";
import { type NodeInfo, podKey } from "@flotilla/api/scheduling/index.ts";

/**
 * Tracks the nominated pods (upstream's PodNominator). Until a nominated pod is bound or deleted, its resources on the node are reserved
 * against pods of the same or lower priority.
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
   * Removes and returns the nominations of pods with lower priority to a node on which `pod` will be placed. They may fit
   * elsewhere by now.
   */
  removeLowerPriority(pod: Pod, nodeName: string): Pod[] {
    const lower = [...this.byPod.values()].filter((n) => n.nodeName === nodeName && (n.pod.spec.priority ?? 0) < (pod.spec.priority ?? 0));
    for (const { pod: outranked } of lower) this.remove(outranked);
    return lower.map((n) => n.pod);
  }

  /** Returns the nodes as `pod` must see them: including the nominated pods of the same or higher priority. */
  apply(nodes: readonly NodeInfo[], pod: Pod): readonly NodeInfo[] {
    if (this.byPod.size === 0) return nodes;
    const selfKey = podKey(pod);
    const counted = [...this.byPod].filter(([key, n]) => key !== selfKey && (n.pod.spec.priority ?? 0) >= (pod.spec.priority ?? 0));
    if (counted.length === 0) return nodes;
    return nodes.map((node) => {
      const nominatedPods = counted.filter(([, n]) => n.nodeName === node.name);
      if (nominatedPods.length === 0) return node;
      const copy = node.without([]);
      for (const [key, nominee] of nominatedPods) {
        copy.add(nominee.pod);
        copy.nominated.add(key);
      }
      return copy;
    });
  }
}
