import { type DependencyGraph, type Item, waitsForDependents, waitsForOrphaning } from "./graph.ts";

/**
 * Returns the uids of the objects to check after `item` was added to the graph, or has replaced
 * `old` there.
 */
export function affectedByChange(
  graph: DependencyGraph,
  item: Item,
  old: Item | undefined,
): string[] {
  // If a reference was removed, its owner may no longer have to wait for this object.
  const owners = waitingOwners(graph, old);
  if (waitsForDependents(item) && !waitsForOrphaning(item)) {
    const begins = !old || !waitsForDependents(old);
    return [item.uid, ...(begins ? listDependentUids(graph, item.uid) : []), ...owners];
  }
  return waitsForOrphaning(item) || mayBeGarbage(graph, item) ? [item.uid, ...owners] : owners;
}

/**
 * Returns the uids of the objects to check after an object was removed from the graph, where it was
 * `old`.
 */
export const affectedByRemoval = (
  graph: DependencyGraph,
  uid: string,
  old: Item | undefined,
): string[] => [...listDependentUids(graph, uid), ...waitingOwners(graph, old)];

const listDependentUids = (graph: DependencyGraph, uid: string): string[] =>
  graph.dependents(uid).map((dependent) => dependent.uid);

/** Returns the owners that can't be deleted yet, because they wait for their dependents. */
function waitingOwners(graph: DependencyGraph, item: Item | undefined): string[] {
  const uids = (item?.owners ?? []).map(({ uid }) => uid);
  return uids.filter((uid) => {
    const owner = graph.get(uid);
    return owner && (waitsForDependents(owner) || waitsForOrphaning(owner));
  });
}

/** Returns whether an owner is missing or being deleted in the foreground. */
const mayBeGarbage = (graph: DependencyGraph, item: Item): boolean =>
  !item.deleting &&
  item.owners.some((ref) => {
    const owner = graph.findOwner(item, ref);
    return !owner || waitsForDependents(owner);
  });
