import { deleteOldest } from "@flotilla/base";
import type { Entry } from "./entry.ts";

/** Selects the objects that have a label with a value, or that are bound to a node. */
export type Lookup = { label: string; value: string } | { nodeName: string };

/** Returns the object's `spec.nodeName`, or "" if it has none, as a field selector reads it. */
export const getNodeName = ({ object }: Entry): string =>
  (object["spec"] as { nodeName?: string } | undefined)?.nodeName ?? "";

/** The name of the index by node, which is not a valid label. */
const BY_NODE = " node";
/** Maximum number of indexes per resource. The least recently used one is evicted. */
const MAX_INDEXES = 8;
/** An index that is unused while this many objects change is dropped. */
const MAX_CHANGES = 10_000;

interface Index {
  /** The keys of the objects by value. */
  readonly keys: Map<string, Set<string>>;
  /** The value under which each key was found last. */
  readonly values: Map<string, string>;
  /** Keys whose objects have changed since the last search. */
  readonly changed: Set<string>;
}

/**
 * Finds objects by label or by node without a full scan. Controllers and `kubectl get -l` query the
 * same few labels repeatedly, and each kubelet lists its pods. An index is built on first use and
 * updated lazily at the next lookup, so writes cost almost nothing.
 */
export class ValueIndexes {
  private readonly entries: ReadonlyMap<string, Entry>;
  private readonly indexes = new Map<string, Index>();

  constructor(entries: ReadonlyMap<string, Entry>) {
    this.entries = entries;
  }

  /**
   * Updates the indexes for a key, or marks the key for a later update. Must be called after each
   * change of an entry.
   */
  changed(key: string): void {
    for (const [name, index] of this.indexes) {
      if (this.entries.has(key)) {
        index.changed.add(key);
        if (index.changed.size > MAX_CHANGES) this.indexes.delete(name);
      } else {
        index.changed.delete(key);
        move(index, key, undefined);
      }
    }
  }

  /** Returns the keys of all selected objects, in their order. */
  find(lookup: Lookup): string[] {
    const [name, value] =
      "label" in lookup ? [lookup.label, lookup.value] : [BY_NODE, lookup.nodeName];
    const valueIn =
      "label" in lookup ? ({ object }: Entry) => object.metadata.labels?.[name] : getNodeName;
    const index = this.indexes.get(name) ?? {
      keys: new Map(),
      values: new Map(),
      changed: new Set(this.entries.keys()),
    };
    this.indexes.delete(name);
    this.indexes.set(name, index);
    if (this.indexes.size > MAX_INDEXES) deleteOldest(this.indexes);
    for (const key of index.changed) {
      const entry = this.entries.get(key);
      move(index, key, entry && valueIn(entry));
      index.changed.delete(key);
    }
    return [...(index.keys.get(value) ?? [])].sort();
  }
}

function move({ keys, values }: Index, key: string, now: string | undefined): void {
  const before = values.get(key);
  if (before === now) return;
  if (before !== undefined) {
    const others = keys.get(before);
    others?.delete(key);
    if (others?.size === 0) keys.delete(before);
  }
  if (now === undefined) {
    values.delete(key);
  } else {
    values.set(key, now);
    const same = keys.get(now);
    if (same) {
      same.add(key);
    } else {
      keys.set(now, new Set([key]));
    }
  }
}
