import { controllerOf, isOfType, isPodTerminating, type Pod, type ResourceType, type Stored } from "@flotilla/api";
import { type Informer, objectKey } from "@flotilla/client";
import type { ControllerExpectations } from "@flotilla/controller";

/** Reports pods that appear in or disappear from the cache to the expectations of their owner, if that is of this type. */
export function observePods(pods: Informer<Pod>, type: ResourceType<unknown>, expectations: ControllerExpectations): void {
  const ownerOf = ({ metadata }: Pod) => {
    const owner = controllerOf({ metadata });
    return owner && isOfType(owner, type) ? objectKey({ namespace: metadata.namespace, name: owner.name }) : undefined;
  };
  const gone = (pod: Stored<Pod>) => {
    const owner = ownerOf(pod);
    if (owner) expectations.deletionObserved(owner, pod.metadata.uid);
  };
  pods.subscribe({
    add: (pod) => {
      const owner = ownerOf(pod);
      if (owner) expectations.creationObserved(owner);
      if (pod.metadata.deletionTimestamp !== undefined) gone(pod);
    },
    update: (pod, old) => {
      if (pod.metadata.deletionTimestamp !== undefined && old.metadata.deletionTimestamp === undefined) gone(pod);
    },
    delete: gone,
  });
}

/** Whether the cache shows that a pod was deleted. If so, the event of its deletion has passed, and nobody must wait for it. */
export function showsDeletion(pods: Informer<Pod>, { metadata: { name, namespace, uid } }: Pod): boolean {
  const cached = pods.lister.get(name!, namespace);
  return !cached || cached.metadata.uid !== uid || isPodTerminating(cached);
}
