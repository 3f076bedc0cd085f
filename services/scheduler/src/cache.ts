import type { Node, Pod, Stored } from "@flotilla/api";
import type { Amounts } from "@flotilla/api/scheduling/index.ts";
import { ClusterIndex, NodeInfo, podKey, Snapshot } from "@flotilla/api/scheduling/index.ts";
import { assert } from "@flotilla/base";
import { alternatingZones, getZone } from "./zones.ts";

/**
 * Owns the scheduler's view of the nodes and their pods. Invariants:
 * 1. A pod is on at most one node.
 * 2. An assumed pod (its node is chosen, but its binding is still in flight) counts like a running
 *    one until the API server confirms it or the binding fails.
 * 3. Pods whose node is unknown are kept in `onUnknownNodes` and count as soon as the node appears.
 * 4. The index counts exactly the nodes in `byName`, with their pods.
 */
export class Cache {
  private readonly byName = new Map<string, NodeInfo>();
  private readonly placed = new Map<string, NodeInfo>();
  private readonly assumed = new Set<string>();
  private readonly onUnknownNodes = new Map<string, Pod>();
  private readonly index = new ClusterIndex();
  /** The nodes of a snapshot, until a node is added, removed or moved to another zone. */
  private ordered: readonly NodeInfo[] | undefined;

  /**
   * Returns the current state without copying it, so the result is only valid until the next
   * change. In a large cluster, each scheduling cycle only evaluates a window of the nodes. Zones
   * are interleaved, so that every window covers all zones.
   */
  snapshot(): Snapshot {
    this.ordered ??= alternatingZones(this.byName.values());
    return new Snapshot(this.ordered, this.index);
  }

  node(name: string): NodeInfo | undefined {
    return this.byName.get(name);
  }

  setNode(node: Stored<Node>): void {
    const { name } = node.metadata;
    const info = this.byName.get(name);
    if (!info || getZone(info.node) !== getZone(node)) this.ordered = undefined;
    if (info) {
      this.index.countImages(info, -1);
      info.setNode(node);
      this.index.countImages(info, 1);
      return;
    }
    const added = new NodeInfo(node);
    this.byName.set(name, added);
    this.index.countNode(added, 1);
    for (const [key, pod] of this.onUnknownNodes) {
      if (pod.spec.nodeName !== name) continue;
      this.onUnknownNodes.delete(key);
      this.put(pod);
    }
  }

  removeNode(name: string): void {
    const info = this.byName.get(name);
    if (!info) return;
    this.byName.delete(name);
    this.index.countNode(info, -1);
    this.ordered = undefined;
    for (const [key, { pod }] of info.pods) {
      this.placed.delete(key);
      this.onUnknownNodes.set(key, pod);
    }
  }

  /** Stores a pod that has a node according to the API server. */
  setPod(pod: Pod): void {
    this.assumed.delete(podKey(pod));
    this.put(pod);
  }

  removePod(pod: Pod): void {
    const key = podKey(pod);
    this.assumed.delete(key);
    this.onUnknownNodes.delete(key);
    this.unplace(key);
  }

  assume(pod: Pod, nodeName: string): void {
    this.assumed.add(podKey(pod));
    this.put({ ...pod, spec: { ...pod.spec, nodeName } });
  }

  /** Returns the resource requests that are accounted for the pod on its node. */
  findRequests(pod: Pod): Amounts | undefined {
    return this.byName.get(pod.spec.nodeName ?? "")?.pods.get(podKey(pod))?.amounts.requested;
  }

  isAssumed(pod: Pod): boolean {
    return this.assumed.has(podKey(pod));
  }

  /**
   * Removes an assumed pod whose bind has failed, unless the API server has confirmed it meanwhile.
   */
  forget(pod: Pod): void {
    if (this.assumed.has(podKey(pod))) this.removePod(pod);
  }

  private put(pod: Pod): void {
    const key = podKey(pod);
    const name = pod.spec.nodeName;
    assert(name, "only pods with a node are cached");
    this.unplace(key);
    const info = this.byName.get(name);
    if (!info) {
      this.onUnknownNodes.set(key, pod);
      return;
    }
    this.onUnknownNodes.delete(key);
    info.add(pod);
    this.index.countPod(info, pod, 1);
    this.placed.set(key, info);
  }

  private unplace(key: string): void {
    const info = this.placed.get(key);
    if (!info) return;
    this.index.countPod(info, info.pods.get(key)!.pod, -1);
    info.remove(key);
    this.placed.delete(key);
  }
}
