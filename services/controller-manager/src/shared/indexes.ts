import { getControllerRef, type KubeObject, type Stored } from "@flotilla/api";
import type { Lister } from "@flotilla/client";

interface Owner {
  namespace?: string;
  uid?: string;
}

const toKey = ({ namespace = "", uid = "" }: Owner) => `${namespace}/${uid}`;

/**
 * Indexes objects by their namespace and the uid of their controller, if any. Anybody can put any
 * uid in an owner reference, so it only counts within the namespace.
 */
export const controllerIndex = {
  controller: (object: Pick<KubeObject, "metadata">): string[] => [
    toKey({ namespace: object.metadata.namespace, uid: getControllerRef(object)?.uid }),
  ],
};

/** Returns the objects that this owner controls. The lister must have the `controllerIndex`. */
export const listOwned = <T>(lister: Lister<T>, owner: Owner): Stored<T>[] =>
  owner.uid ? lister.byIndex("controller", toKey(owner)) : [];

/** Returns the objects that the owner controls, followed by the orphans that it could adopt. */
export function ownedOrOrphaned<T>(lister: Lister<T>, owner: Owner): Stored<T>[] {
  const orphans = lister.byIndex("controller", toKey({ namespace: owner.namespace }));
  return [...listOwned(lister, owner), ...orphans];
}

/** Indexes pods by the name of their node, which is "" for unscheduled ones. */
export const nodeIndex = {
  node: (pod: { spec?: { nodeName?: string } }): string[] => [pod.spec?.nodeName ?? ""],
};
