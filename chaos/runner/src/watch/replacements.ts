import type { EndpointSlice, Pod } from "@flotilla/api";
import type { Hits } from "@flotilla/chaos-experiment";
import { isReady, unreadyPod } from "./unready.ts";

const findOwner = ({ metadata }: Pod) =>
  metadata.ownerReferences?.find(({ controller }) => controller);

/** Counts the ready pods of each owner that are not lost. */
function readyByOwner(pods: readonly Pod[], isLost: (pod: Pod) => boolean): Map<string, number> {
  const counts = new Map<string, number>();
  for (const pod of pods) {
    const owner = findOwner(pod);
    if (!owner || isLost(pod) || !isReady(pod)) continue;
    counts.set(owner.uid, (counts.get(owner.uid) ?? 0) + 1);
  }
  return counts;
}

/**
 * Tracks whether all pods lost to a fault have been replaced. DaemonSet pods, static pods and pods
 * without a controller are ignored, since they are not rescheduled.
 */
export class Replacements {
  private readonly lost = new Set<string>();
  private readonly nodes = new Set<string>();
  /** How many ready pods each owner had before. */
  private readonly desired = new Map<string, number>();
  private readonly isStale: (pod: Pod) => boolean;

  /** @param isStale whether a pod is dead although its status is Ready */
  constructor(isStale: (pod: Pod) => boolean = () => false) {
    this.isStale = isStale;
  }

  /** Adds the targets of an injection. `pods` is the state before the injection. */
  expect(pods: readonly Pod[], hits: Hits): void {
    for (const nodeName of hits.nodes) this.nodes.add(nodeName);
    for (const uid of hits.pods) this.lost.add(uid);
    const before = readyByOwner(pods, () => false);
    for (const pod of pods) {
      const owner = findOwner(pod);
      if (!owner || !this.isLost(pod) || ["DaemonSet", "Node"].includes(owner.kind)) continue;
      this.desired.set(
        owner.uid,
        Math.max(this.desired.get(owner.uid) ?? 0, before.get(owner.uid) ?? 0),
      );
    }
  }

  /** Counts the pods on these recovered nodes again. */
  nodesRecovered(nodes: readonly string[]): void {
    for (const nodeName of nodes) this.nodes.delete(nodeName);
  }

  /**
   * Stops treating pods as lost if an injection has hit them but left them running, as a blocked
   * drain does.
   */
  podsSpared(pods: readonly Pod[], hits: Hits): void {
    for (const {
      metadata: { uid = "", deletionTimestamp },
    } of pods) {
      if (hits.pods.includes(uid) && !deletionTimestamp) this.lost.delete(uid);
    }
  }

  get any(): boolean {
    return this.desired.size > 0;
  }

  areReady(pods: readonly Pod[]): boolean {
    const ready = readyByOwner(pods, (pod) => this.isLost(pod));
    return [...this.desired].every(([owner, count]) => (ready.get(owner) ?? 0) >= count);
  }

  /**
   * Describes what is missing: the pods that aren't ready yet, or the owner that has created none.
   */
  missing(pods: readonly Pod[]): string[] {
    const ready = readyByOwner(pods, (pod) => this.isLost(pod));
    return [...this.desired]
      .filter(([uid, count]) => (ready.get(uid) ?? 0) < count)
      .flatMap(([uid]) => {
        const ownedPods = pods.filter((pod) => findOwner(pod)?.uid === uid);
        const starting = ownedPods.filter((pod) => !this.isLost(pod) && !isReady(pod));
        const owner = findOwner(ownedPods[0] ?? ({ metadata: {} } as Pod));
        return starting.length > 0
          ? starting.map(unreadyPod)
          : [
              owner
                ? `${owner.kind} ${owner.name} has not created a replacement`
                : "no controller replaces it",
            ];
      });
  }

  /**
   * Returns whether no lost pod is a ready endpoint.
   * @param slices of all Services
   */
  areUnlisted(slices: readonly EndpointSlice[], pods: readonly Pod[]): boolean {
    const lost = new Set([
      ...this.lost,
      ...pods.filter((pod) => this.isLost(pod)).map(({ metadata }) => metadata.uid),
    ]);
    return !slices.some(({ endpoints }) =>
      (endpoints ?? []).some(
        ({ targetRef, conditions }) =>
          lost.has(targetRef?.uid ?? "") && conditions?.ready !== false,
      ),
    );
  }

  private isLost(pod: Pod): boolean {
    const { metadata, spec } = pod;
    return (
      (metadata.uid !== undefined && this.lost.has(metadata.uid)) ||
      this.nodes.has(spec?.nodeName ?? "") ||
      this.isStale(pod)
    );
  }
}
