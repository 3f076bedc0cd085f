import { getControllerRef, type KubeObject, type Stored } from "@flotilla/api";
import type { Lister } from "@flotilla/client";

/** Indexes objects by the uid of their controller, which is "" for those without one. */
export const controllerIndex = {
  controller: (object: Pick<KubeObject, "metadata">): string[] => [
    getControllerRef(object)?.uid ?? "",
  ],
};

/**
 * Returns the objects that this owner controls, and those that it could adopt. The lister must have
 * the `controllerIndex`.
 */
export function ownedOrOrphaned<T extends Pick<KubeObject, "metadata">>(
  lister: Lister<T>,
  owner: { namespace?: string; uid: string },
): Stored<T>[] {
  const orphans = lister
    .byIndex("controller", "")
    .filter(({ metadata }) => metadata.namespace === owner.namespace);
  return [...lister.byIndex("controller", owner.uid), ...orphans];
}

/** Indexes pods by the name of their node, which is "" for unscheduled ones. */
export const nodeIndex = {
  node: (pod: { spec?: { nodeName?: string } }): string[] => [pod.spec?.nodeName ?? ""],
};
