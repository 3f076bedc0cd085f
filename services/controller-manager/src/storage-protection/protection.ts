import {
  listAttributesClasses,
  type ObjectMeta,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from "@flotilla/api";

export const VOLUME_FINALIZER = "kubernetes.io/pv-protection";
export const ATTRIBUTES_FINALIZER = "kubernetes.io/vac-protection";

/**
 * Returns the names of the claims that a pod uses, including those created for its ephemeral
 * volumes.
 */
export function listClaims(pod: Pod): string[] {
  return (pod.spec?.volumes ?? []).flatMap(({ name, persistentVolumeClaim, ephemeral }) => [
    ...(persistentVolumeClaim ? [persistentVolumeClaim.claimName] : []),
    ...(ephemeral ? [`${pod.metadata.name}-${name}`] : []),
  ]);
}

/**
 * Returns whether a pod blocks the deletion of a claim. It does from when it is scheduled until it
 * is removed, even if it is terminal. But the claim of an ephemeral volume may be deleted once the
 * kubelet has shut the pod down, because foreground deletion keeps the pod until its claim is gone.
 * The two would deadlock otherwise.
 */
export function usesClaim(pod: Pod, claim: string): boolean {
  if (!pod.spec?.nodeName) return false;
  const isShutDown =
    pod.metadata.deletionTimestamp !== undefined && pod.metadata.deletionGracePeriodSeconds === 0;
  if (isShutDown) {
    return (pod.spec.volumes ?? []).some(
      ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim,
    );
  }
  return listClaims(pod).includes(claim);
}

/** Returns the names of the VolumeAttributesClasses to which a claim or volume refers. */
export const getAttributesClassNames = (
  object: PersistentVolumeClaim | PersistentVolume,
): string[] => listAttributesClasses(object as PersistentVolumeClaim);

/**
 * Returns the finalizers that the object must get, or undefined if it has the right ones. Admission
 * only sets `finalizer` on new objects, and an update may drop it.
 */
export function planFinalizers(
  { metadata }: { metadata: ObjectMeta },
  finalizer: string,
  inUse: boolean,
): string[] | undefined {
  const current = metadata.finalizers ?? [];
  if (!current.includes(finalizer)) {
    return metadata.deletionTimestamp ? undefined : [...current, finalizer];
  }
  return metadata.deletionTimestamp && !inUse
    ? current.filter((one) => one !== finalizer)
    : undefined;
}
