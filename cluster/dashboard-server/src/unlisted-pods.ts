import type { Key, LiveTable, PodHealth } from "@flotilla/recording";

export interface UnlistedPod {
  /** The pod's node, or "" if it isn't scheduled yet. */
  node: string;
  health: PodHealth;
  owner: Key<"workload"> | undefined;
}

/**
 * The pods that have no entry of their own in a large cluster. The table has their number on each
 * node.
 */
export class UnlistedPods {
  private readonly pods = new Map<Key<"pod">, UnlistedPod>();
  private readonly live: LiveTable;

  constructor(live: LiveTable) {
    this.live = live;
  }

  get all(): ReadonlyMap<Key<"pod">, UnlistedPod> {
    return this.pods;
  }

  has(key: Key<"pod">): boolean {
    return this.pods.has(key);
  }

  set(key: Key<"pod">, pod: UnlistedPod): void {
    const before = this.pods.get(key);
    this.pods.set(key, pod);
    if (before?.node === pod.node && before.health === pod.health) return;
    if (before) this.count(before, -1);
    this.count(pod, 1);
  }

  /** Forgets a pod. Returns whether it was among the unlisted ones. */
  delete(key: Key<"pod">): boolean {
    const before = this.pods.get(key);
    if (before) this.count(before, -1);
    return this.pods.delete(key);
  }

  private count({ node, health }: UnlistedPod, change: 1 | -1): void {
    const key: Key<"unlisted"> = `unlisted/${node}`;
    const { [health]: before = 0, ...others } = this.live.get(key) ?? {};
    if (before + change > 0) {
      this.live.set(key, { ...others, [health]: before + change });
    } else if (Object.keys(others).length > 0) {
      this.live.set(key, others);
    } else {
      this.live.delete(key);
    }
  }
}
