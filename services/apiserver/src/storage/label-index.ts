import { deleteOldest } from "@flotilla/base";
import type { Entry } from "./entry.ts";

/** Maximum number of indexed labels per resource. The least recently used index is evicted. */
const LABELS_MAX = 8;
/** An index that is unused for this many changes is dropped. */
const CHANGES_MAX = 10_000;

interface Index {
  /** The keys of the objects by the label's value. */
  readonly keys: Map<string, Set<string>>;
  /** The value under which each key was found last. */
  readonly values: Map<string, string>;
  /** Keys whose objects have changed since the last search. */
  readonly changed: Set<string>;
}

/**
 * Finds objects by label value without a full scan. Controllers and `kubectl get -l` query the same few labels repeatedly. An index is
 * built on first use and updated lazily at the next lookup, so writes cost almost nothing.
 */
export class LabelIndexes {
  private readonly entries: ReadonlyMap<string, Entry>;
  private readonly indexes = new Map<string, Index>();

  constructor(entries: ReadonlyMap<string, Entry>) {
    this.entries = entries;
  }

  /** Must be called after each change of an entry. */
  changed(key: string): void {
    for (const [label, { changed }] of this.indexes) {
      changed.add(key);
      if (changed.size > CHANGES_MAX) this.indexes.delete(label);
    }
  }

  /** Returns the keys of all objects whose label has this value, in their order. */
  find(label: string, value: string): string[] {
    const index = this.indexes.get(label) ?? { keys: new Map(), values: new Map(), changed: new Set(this.entries.keys()) };
    this.indexes.delete(label);
    this.indexes.set(label, index);
    if (this.indexes.size > LABELS_MAX) deleteOldest(this.indexes);
    for (const key of index.changed) {
      const now = this.entries.get(key)?.object.metadata.labels?.[label];
      move(index, key, now);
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
  if (now === undefined) values.delete(key);
  else {
    values.set(key, now);
    const same = keys.get(now);
    if (same) same.add(key);
    else keys.set(now, new Set([key]));
  }
}
