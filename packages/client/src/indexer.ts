import {
  type LabelSelector,
  labelSelectorMatcher,
  type ObjectMeta,
  type Stored,
} from "@flotilla/api";
import type { Lister } from "./informer.ts";

export type IndexFunction<T> = (object: Stored<T>) => string[];

/** Returns "namespace/name", or only the name for a cluster-scoped object. */
export function objectKey(meta: { name?: string; namespace?: string }): string {
  return meta.namespace ? `${meta.namespace}/${meta.name}` : (meta.name ?? "");
}

export function splitKey(key: string): { namespace?: string; name: string } {
  const at = key.indexOf("/");
  return at < 0 ? { name: key } : { namespace: key.slice(0, at), name: key.slice(at + 1) };
}

/** Returns an index key for a label of the objects in a namespace. */
export const labelKey = (
  namespace: string | undefined,
  [name, value]: readonly [string, string],
): string => `${namespace ?? ""}/${name}=${value}`;

const NAMESPACE = " namespace";
/** This index is added by the first list with a selector. */
const LABELS = " labels";

/**
 * The cache of an informer.
 * Owns the objects and their indexes. Invariant: an object is in exactly those index entries that
 * its index functions return, and empty entries are removed.
 */
export class Indexer<T> implements Lister<T> {
  private readonly objects = new Map<string, Stored<T>>();
  private readonly indexes = new Map<
    string,
    { index: IndexFunction<T>; entries: Map<string, Map<string, Stored<T>>> }
  >();

  constructor() {
    this.addIndexer(NAMESPACE, (object) => [meta(object).namespace ?? ""]);
  }

  /** Adds an index, which also covers the objects already stored. */
  addIndexer(name: string, index: IndexFunction<T>): void {
    if (this.indexes.has(name)) return;
    const entries = new Map<string, Map<string, Stored<T>>>();
    this.indexes.set(name, { index, entries });
    for (const [key, object] of this.objects) insert(entries, index(object), key, object);
  }

  get size(): number {
    return this.objects.size;
  }

  keys(): IterableIterator<string> {
    return this.objects.keys();
  }

  getByKey(key: string): Stored<T> | undefined {
    return this.objects.get(key);
  }

  set(object: Stored<T>): Stored<T> | undefined {
    const key = objectKey(meta(object));
    const old = this.remove(key);
    this.objects.set(key, object);
    for (const { index, entries } of this.indexes.values()) {
      insert(entries, index(object), key, object);
    }
    return old;
  }

  remove(key: string): Stored<T> | undefined {
    const old = this.objects.get(key);
    if (old === undefined) return undefined;
    this.objects.delete(key);
    for (const { index, entries } of this.indexes.values()) {
      for (const value of index(old)) {
        const members = entries.get(value);
        members?.delete(key);
        if (members?.size === 0) entries.delete(value);
      }
    }
    return old;
  }

  get(name: string, namespace?: string): Stored<T> | undefined {
    return this.objects.get(objectKey({ name, namespace }));
  }

  list(filter: { namespace?: string; selector?: LabelSelector } = {}): Stored<T>[] {
    const { namespace, selector } = filter;
    if (!selector) {
      return namespace === undefined
        ? [...this.objects.values()]
        : this.byIndex(NAMESPACE, namespace);
    }
    const matcher = labelSelectorMatcher(selector);
    const candidates =
      namespace === undefined
        ? this.objects
        : this.candidates(namespace, selector.matchLabels ?? {});
    return [...candidates.values()].filter((object) => matcher.matches(meta(object).labels));
  }

  byIndex(index: string, key: string): Stored<T>[] {
    return [...this.members(index, key).values()];
  }

  /** Returns the objects in the namespace that have the rarest of these labels. */
  private candidates(
    namespace: string,
    labels: Record<string, string>,
  ): ReadonlyMap<string, Stored<T>> {
    let fewest = this.members(NAMESPACE, namespace);
    for (const label of Object.entries(labels)) {
      this.addIndexer(LABELS, getLabelKeys);
      const labeled = this.members(LABELS, labelKey(namespace, label));
      if (labeled.size < fewest.size) fewest = labeled;
    }
    return fewest;
  }

  private members(index: string, key: string): ReadonlyMap<string, Stored<T>> {
    const entries = this.indexes.get(index)?.entries;
    if (!entries) throw new Error(`no index named ${index}`);
    return entries.get(key) ?? NO_MEMBERS;
  }
}

const NO_MEMBERS = new Map<string, never>();

/** Returns the `labelKey` of each of the object's labels. */
export const getLabelKeys = ({
  metadata: { namespace, labels },
}: {
  metadata: ObjectMeta;
}): string[] => Object.entries(labels ?? {}).map((label) => labelKey(namespace, label));

const meta = (object: { metadata: ObjectMeta }) => object.metadata;

function insert<T>(
  entries: Map<string, Map<string, T>>,
  values: string[],
  key: string,
  object: T,
): void {
  for (const value of values) {
    let members = entries.get(value);
    if (!members) {
      members = new Map();
      entries.set(value, members);
    }
    members.set(key, object);
  }
}
