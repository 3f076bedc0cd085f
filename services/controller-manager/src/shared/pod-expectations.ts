import {
  getControllerRef,
  isOfType,
  isPodTerminating,
  type Pod,
  type ResourceType,
  type Stored,
} from "@flotilla/api";
import { type Informer, objectKey } from "@flotilla/client";
import type { ControllerExpectations } from "@flotilla/controller";

/**
 * Reports pods that appear in or disappear from the cache to the expectations of their owner, if
 * that is of this type.
 */
export function observePods(
  pods: Informer<Pod>,
  type: ResourceType<unknown>,
  expectations: ControllerExpectations,
): void {
  const findOwner = ({ metadata }: Pod) => {
    const owner = getControllerRef({ metadata });
    return owner && isOfType(owner, type)
      ? objectKey({ namespace: metadata.namespace, name: owner.name })
      : undefined;
  };

  const observeDeletion = (pod: Stored<Pod>) => {
    const owner = findOwner(pod);
    if (owner) expectations.deletionObserved(owner, pod.metadata.uid);
  };

  pods.subscribe({
    add: (pod) => {
      const owner = findOwner(pod);
      if (owner) expectations.creationObserved(owner);
      if (pod.metadata.deletionTimestamp !== undefined) observeDeletion(pod);
    },
    update: (pod, old) => {
      if (
        pod.metadata.deletionTimestamp !== undefined &&
        old.metadata.deletionTimestamp === undefined
      ) {
        observeDeletion(pod);
      }
    },
    delete: observeDeletion,
  });
}

/**
 * Returns whether the cache shows that a pod was deleted. If so, its deletion event has already
 * been delivered and must not be expected.
 */
export function showsDeletion(
  pods: Informer<Pod>,
  { metadata: { name, namespace, uid } }: Stored<Pod>,
): boolean {
  const cached = pods.lister.get(name, namespace);
  return !cached || cached.metadata.uid !== uid || isPodTerminating(cached);
}
