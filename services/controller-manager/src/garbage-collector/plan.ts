import type { OwnerReference } from "@flotilla/api";
import {
  FOREGROUND,
  type Item,
  isBlockedBy,
  ORPHAN,
  waitsForDependents,
  waitsForOrphaning,
} from "./graph.ts";

/**
 * The state of an object's owner. A "solid" owner exists or may exist, an "absent" one certainly
 * doesn't, and a "waiting" one is deleted after its dependents (foreground deletion).
 */
export type OwnerState = "solid" | "absent" | "waiting";

export type CollectorAction =
  | { kind: "none" }
  /** Remove these owners from the references, since the object has other owners. */
  | { kind: "removeOwners"; uids: string[] }
  | { kind: "delete"; policy: "Foreground" | "Background" | "Orphan" }
  /** Orphan the dependents, then remove the orphan finalizer. */
  | { kind: "orphanDependents"; dependents: Item[] }
  | { kind: "removeFinalizer"; finalizer: typeof FOREGROUND | typeof ORPHAN }
  /** Foreground deletion: these dependents must be deleted before the object. */
  | { kind: "collect"; dependents: Item[] }
  /**
   * The object and these owners wait for each other, so its references must no longer block them.
   */
  | { kind: "unblockOwners"; uids: string[] };

/**
 * Decides what to do with one object, given the state of its owners, its dependents, and the owners
 * with which it forms a cycle. Source: the Kubernetes design document "Garbage Collection".
 */
export function planItem(
  item: Item,
  owners: { ref: OwnerReference; state: OwnerState }[],
  dependents: Item[],
  circular: string[] = [],
): CollectorAction {
  if (waitsForOrphaning(item)) {
    return dependents.length > 0
      ? { kind: "orphanDependents", dependents }
      : { kind: "removeFinalizer", finalizer: ORPHAN };
  }

  if (waitsForDependents(item)) {
    const blocking = dependents.filter((d) => isBlockedBy(d, item));
    if (blocking.length === 0) return { kind: "removeFinalizer", finalizer: FOREGROUND };
    if (circular.length > 0) return { kind: "unblockOwners", uids: circular };
    // Dependents that are already being deleted need no second call. When they are gone, this item
    // is checked again.
    return { kind: "collect", dependents: dependents.filter((d) => !waitsForDependents(d)) };
  }
  if (item.deleting || owners.length === 0) return { kind: "none" };

  const of = (state: OwnerState) => owners.filter((o) => o.state === state).map((o) => o.ref.uid);
  const solid = of("solid");
  const absent = of("absent");
  const waiting = of("waiting");
  if (solid.length > 0) {
    const uids = [...absent, ...waiting];
    return uids.length > 0 ? { kind: "removeOwners", uids } : { kind: "none" };
  }

  // The owner is being deleted in the foreground, so the whole tree below it must be deleted first.
  if (waiting.length > 0 && dependents.length > 0) return { kind: "delete", policy: "Foreground" };
  if (item.finalizers.includes(ORPHAN)) return { kind: "delete", policy: "Orphan" };
  if (item.finalizers.includes(FOREGROUND)) return { kind: "delete", policy: "Foreground" };
  return { kind: "delete", policy: "Background" };
}
