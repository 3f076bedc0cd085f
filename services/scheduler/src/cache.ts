import type { Node, Pod, Stored } from "@flotilla/api";
import type { Amounts } from "@flotilla/api/scheduling/index.ts";
import { NodeInfo, podKey } from "@flotilla/api/scheduling/index.ts";
import { assert } from "@flotilla/base";
import { alternatingZones, zoneOf } from "./zones.ts";

/**
 * Owns the scheduler's view of the nodes and their pods. Invariants:
 * 1. A pod is on at most one node.
 * 2. An assumed pod (its node is chosen, but its binding is still in flight) counts like a running one until the API server confirms it
 *    or the binding fails.
 * 3. Pods whose node is unknown are kept in `onUnknownNodes` and count as soon as the node appears.
 */
export class Cache {
  private readonly byName = new Map<string, NodeInfo>();
  private readonly placed = new Map<string, string>();
  private readonly assumed = new Set<string>();
  private readonly onUnknownNodes = new Map<string, Pod>();
  /** The result of `nodes`, until a node is added, removed or moved to another zone. */
  private ordered: readonly NodeInfo[] | undefined;

  /**
   * In a large cluster, each scheduling cycle only evaluates a window of this list. Zones are interleaved, so that every window covers all
   * zones.
   */
  nodes(): readonly NodeInfo[] {
    this.ordered ??= alternatingZones(this.byName.values());
    return this.ordered;
  }

  node(name: string): NodeInfo | undefined {
    return this.byName.get(name);
  }

  setNode(node: Stored<Node>): void {
    const { name } = node.metadata;
    const info = this.byName.get(name);
    if (!info || zoneOf(info.node) !== zoneOf(node)) this.ordered = undefined;
    if (info) {
      info.setNode(node);
      return;
    }
    this.byName.set(name, new NodeInfo(node));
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
    const name = this.placed.get(key);
    if (name === undefined) return;
    this.byName.get(name)?.remove(key);
    this.placed.delete(key);
  }

  assume(pod: Pod, nodeName: string): void {
    this.assumed.add(podKey(pod));
    this.put({ ...pod, spec: { ...pod.spec, nodeName } });
  }

  /** Returns the resource requests that are accounted for the pod on its node. */
  requestsOf(pod: Pod): Amounts | undefined {
    return this.byName.get(pod.spec.nodeName ?? "")?.pods.get(podKey(pod))?.amounts.requested;
  }

  isAssumed(pod: Pod): boolean {
    return this.assumed.has(podKey(pod));
  }

  /** Removes an assumed pod whose bind has failed, unless the API server has confirmed it meanwhile. */
  forget(pod: Pod): void {
    if (this.assumed.has(podKey(pod))) this.removePod(pod);
  }

  private put(pod: Pod): void {
    const key = podKey(pod);
    const name = pod.spec.nodeName;
    assert(name, "only pods with a node are cached");
    const before = this.placed.get(key);
    if (before !== undefined && before !== name) this.byName.get(before)?.remove(key);
    this.onUnknownNodes.delete(key);
    const info = this.byName.get(name);
    if (!info) {
      this.placed.delete(key);
      this.onUnknownNodes.set(key, pod);
      return;
    }
    info.add(pod);
    this.placed.set(key, name);
  }
}
