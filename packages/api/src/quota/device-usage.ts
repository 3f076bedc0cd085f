import type { Pod } from "../kinds/core/types.ts";
import type { DeviceClass, ResourceClaim } from "../kinds/resource/types.ts";
import { getControllerRef } from "../meta/owners.ts";
import { addResourceLists, maxResourceLists, type ResourceList } from "../quantity.ts";

/**
 * A pod's resource with this prefix and the name of a class stands for devices of that class
 * (KEP-5004).
 */
export const DEVICE_CLASS_PREFIX = "deviceclass.resource.kubernetes.io/";
/**
 * This annotation marks the claim that the scheduler has created for a pod's extended resources.
 */
export const EXTENDED_RESOURCE_CLAIM = "resource.kubernetes.io/extended-resource-claim";

const CLASS_SUFFIX = ".deviceclass.resource.k8s.io/devices";
/**
 * The maximum number of devices per claim. A request for all devices counts as this many, since the
 * actual number isn't known yet.
 */
const MAX_DEVICES = 32;

export const isDeviceQuota = (name: string): boolean => name.endsWith(CLASS_SUFFIX);

/**
 * Returns how many devices of each class a claim can get at most, such as
 * "gpu.deviceclass.resource.k8s.io/devices".
 */
export function deviceUsage({ spec }: ResourceClaim): ResourceList {
  const each = (spec?.devices?.requests ?? []).map(({ exactly, firstAvailable = [] }) =>
    (exactly ? [exactly] : firstAvailable)
      .map(({ deviceClassName, allocationMode, count }) => {
        const devices = allocationMode === "All" ? MAX_DEVICES : (count ?? 1);
        return { [`${deviceClassName}${CLASS_SUFFIX}`]: String(devices) };
      })
      .reduce(maxResourceLists, {}),
  );
  return each.reduce(addResourceLists, {});
}

/**
 * Reads the objects on which the usage of a claim depends. Pods and claims are looked up in the
 * claim's namespace.
 */
export interface DeviceObjects {
  deviceClass(name: string): DeviceClass | undefined;
  pod(name: string): Pod | undefined;
  claims(): readonly ResourceClaim[];
}

/**
 * Returns a claim's devices under the extended resource names of their classes, such as
 * "requests.example.com/gpu", so that one quota limits both ways of requesting them.
 */
export function extendedUsage(claim: ResourceClaim, objects: DeviceObjects): ResourceList {
  const each = Object.entries(deviceUsage(claim)).flatMap(([name, count]) => {
    const className = name.slice(0, -CLASS_SUFFIX.length);
    const names = [
      DEVICE_CLASS_PREFIX + className,
      objects.deviceClass(className)?.spec?.extendedResourceName,
    ];
    return names
      .filter((one) => one !== undefined)
      .map((one): ResourceList => ({ [`requests.${one}`]: count }));
  });
  return each.reduce(addResourceLists, {});
}

/**
 * Returns the pod for whose extended resources the claim was created. Users can write the
 * annotation, too. So only one claim of a pod counts as this one: the claim that its status names,
 * or until then its oldest.
 */
export function podOfExtendedClaim(claim: ResourceClaim, objects: DeviceObjects): Pod | undefined {
  const findOwner = (one: ResourceClaim) =>
    one.metadata.annotations?.[EXTENDED_RESOURCE_CLAIM] === "true"
      ? getControllerRef(one)
      : undefined;
  const owner = findOwner(claim);
  const pod = owner?.kind === "Pod" ? objects.pod(owner.name) : undefined;
  if (!pod || pod.metadata.uid !== owner?.uid) return undefined;
  const named = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
  if (named !== undefined) return named === claim.metadata.name ? pod : undefined;
  const order = ({ metadata }: ResourceClaim) => `${metadata.creationTimestamp} ${metadata.name}`;
  return objects
    .claims()
    .some((other) => findOwner(other)?.uid === owner?.uid && order(other) < order(claim))
    ? undefined
    : pod;
}
