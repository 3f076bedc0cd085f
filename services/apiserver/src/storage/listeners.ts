import { getOrInsert } from "@flotilla/base";
import type { Entry } from "./entry.ts";
import { getNodeName } from "./value-index.ts";

/**
 * The only objects that a listener needs to hear about: the one with this key, or those that are or
 * were bound to this node.
 */
export type Scope = { key: string } | { nodeName: string };

/**
 * The listeners of a watch cache, indexed by their scope. Each kubelet watches its own node and
 * pods, so without an index each change would visit thousands of listeners. Upstream:
 * indexedWatchers of the Cacher.
 */
export class Listeners<L> {
  private readonly unscoped = new Set<L>();
  private readonly byKey = new Map<string, Set<L>>();
  private readonly byNode = new Map<string, Set<L>>();

  get size(): number {
    let size = this.unscoped.size;
    for (const index of [this.byKey, this.byNode]) {
      for (const listeners of index.values()) size += listeners.size;
    }
    return size;
  }

  /**
   * Adds a listener.
   * @returns a function that removes the listener
   */
  add(listener: L, scope: Scope | undefined): () => void {
    if (!scope) {
      this.unscoped.add(listener);
      return () => this.unscoped.delete(listener);
    }
    const [index, value] = "key" in scope ? [this.byKey, scope.key] : [this.byNode, scope.nodeName];
    const listeners = getOrInsert(index, value, () => new Set());
    listeners.add(listener);
    return () => {
      if (listeners.delete(listener) && listeners.size === 0) index.delete(value);
    };
  }

  /**
   * Calls `visit` once for each listener whose scope includes either version of a changed object.
   */
  forEach(entry: Entry, previous: Entry | undefined, visit: (listener: L) => void): void {
    this.unscoped.forEach(visit);
    this.byKey.get(entry.key)?.forEach(visit);
    if (this.byNode.size > 0) {
      for (const node of this.listNodeNames(entry, previous)) this.byNode.get(node)?.forEach(visit);
    }
  }

  private listNodeNames(entry: Entry, previous: Entry | undefined): string[] {
    const [now, before] = [getNodeName(entry), getNodeName(previous ?? entry)];
    return now === before ? [now] : [now, before];
  }
}
