import {
  isOfType,
  type KubeObject,
  type OwnerReference,
  type ResourceType,
  type Stored,
} from "@flotilla/api";

export const FOREGROUND = "foregroundDeletion";
export const ORPHAN = "orphan";

/**
 * What the collector remembers of an object: its identity, its owners, and how it is being deleted.
 */
export interface Item {
  readonly uid: string;
  readonly type: ResourceType<KubeObject>;
  readonly name: string;
  readonly namespace?: string;
  readonly owners: OwnerReference[];
  readonly deleting: boolean;
  readonly finalizers: string[];
}

export function toGraphItem(type: ResourceType<KubeObject>, object: Stored): Item {
  const { uid, name, namespace, ownerReferences, deletionTimestamp, finalizers } = object.metadata;
  const owners = ownerReferences ?? [];
  return {
    uid,
    type,
    name,
    namespace,
    owners,
    deleting: deletionTimestamp !== undefined,
    finalizers: finalizers ?? [],
  };
}

/**
 * Returns whether the item is being deleted but must wait until its dependents are gone (foreground
 * deletion).
 */
export const waitsForDependents = (item: Item): boolean =>
  item.deleting && item.finalizers.includes(FOREGROUND);
/**
 * Returns whether the item is being deleted but its dependents must be orphaned first (orphan
 * deletion).
 */
export const waitsForOrphaning = (item: Item): boolean =>
  item.deleting && item.finalizers.includes(ORPHAN);

/** Returns whether the owner is in a namespace where this dependent must not refer to it. */
export const isCrossNamespace = (dependent: Item, owner: Item): boolean =>
  owner.namespace !== undefined && owner.namespace !== dependent.namespace;

/**
 * Returns whether a dependent's reference resolves to this owner. The same uid isn't enough,
 * because an owner is looked up by kind and name, in the namespace of the dependent.
 */
export const resolvesTo = (ref: OwnerReference, dependent: Item, owner: Item): boolean =>
  ref.uid === owner.uid &&
  ref.name === owner.name &&
  isOfType(ref, owner.type) &&
  !isCrossNamespace(dependent, owner);

/** Returns whether the owner must not be deleted before this dependent. */
export const isBlockedBy = (dependent: Item, owner: Item): boolean =>
  dependent.owners.some(
    (ref) => ref.blockOwnerDeletion === true && resolvesTo(ref, dependent, owner),
  );

/**
 * The graph of owners and dependents (upstream: GraphBuilder).
 * Invariant: `dependents(uid)` returns exactly the items with a reference to uid, even if no such
 * owner is known.
 */
export class DependencyGraph {
  private readonly items = new Map<string, Item>();
  private readonly byOwner = new Map<string, Set<string>>();

  get(uid: string): Item | undefined {
    return this.items.get(uid);
  }

  dependents(uid: string): Item[] {
    return [...(this.byOwner.get(uid) ?? [])]
      .map((d) => this.items.get(d))
      .filter((item) => item !== undefined);
  }

  /** Returns the owner to which a reference of `dependent` resolves, if it is known. */
  findOwner(dependent: Item, ref: OwnerReference): Item | undefined {
    const owner = this.items.get(ref.uid);
    return owner && resolvesTo(ref, dependent, owner) ? owner : undefined;
  }

  /** Returns the items with a reference that resolves to no known owner. */
  withUnknownOwners(): Item[] {
    return [...this.items.values()].filter((item) =>
      item.owners.some((ref) => !this.findOwner(item, ref)),
    );
  }

  /**
   * Returns the owners of `item` with which it forms a cycle. If all of them are being deleted in
   * the foreground, each waits for the next one and they deadlock:
   *
   *   item ──waits for──▶ dependent ──waits for──▶ … ──waits for──▶ owner ──waits for──▶ item
   */
  circularOwners(item: Item): string[] {
    const descendants = new Set<string>();
    const stack = [item];
    for (let owner = stack.pop(); owner !== undefined; owner = stack.pop()) {
      for (const dependent of this.dependents(owner.uid)) {
        if (
          descendants.has(dependent.uid) ||
          !waitsForDependents(dependent) ||
          !isBlockedBy(dependent, owner)
        ) {
          continue;
        }
        descendants.add(dependent.uid);
        stack.push(dependent);
      }
    }
    return item.owners
      .filter((ref) => ref.blockOwnerDeletion && descendants.has(ref.uid))
      .map((ref) => ref.uid);
  }

  set(item: Item): Item | undefined {
    const old = this.remove(item.uid);
    this.items.set(item.uid, item);
    for (const { uid } of item.owners) {
      let set = this.byOwner.get(uid);
      if (!set) {
        set = new Set();
        this.byOwner.set(uid, set);
      }
      set.add(item.uid);
    }
    return old;
  }

  remove(uid: string): Item | undefined {
    const old = this.items.get(uid);
    if (!old) return undefined;
    this.items.delete(uid);
    for (const owner of old.owners) {
      const set = this.byOwner.get(owner.uid);
      set?.delete(uid);
      if (set?.size === 0) this.byOwner.delete(owner.uid);
    }
    return old;
  }
}
