import {
  compareQuantity,
  LOCAL_PATH_FS_TYPE,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  parseQuantity,
  storageCapacity,
  storageRequest,
} from "@flotilla/api";
import { PROVISIONER } from "./provision.ts";

export interface Expansion {
  /** The expanded volume. Undefined if the volume already has the requested size. */
  volume?: PersistentVolume;
  claim: PersistentVolumeClaim;
  /** Whether the kubelet still has to grow a file system. It then updates the claim's capacity. */
  needsNode: boolean;
}

/**
 * Plans the expansion of a claim. A plain directory has no size, so only the two objects have to be
 * updated.
 * @param now in RFC 3339
 */
export function planExpansion(
  claim: PersistentVolumeClaim,
  volume: PersistentVolume | undefined,
  now: string,
): Expansion | undefined {
  if (
    claim.status?.phase !== "Bound" ||
    volume?.metadata.annotations?.[PROVISIONED_BY] !== PROVISIONER
  ) {
    return undefined;
  }

  const storage = storageRequest(claim);
  const isMore = (than: string) => compareQuantity(parseQuantity(storage), parseQuantity(than)) > 0;
  if (!isMore(claim.status.capacity?.["storage"] ?? "0")) return undefined;

  const conditions = (claim.status.conditions ?? []).filter(
    ({ type }) => type !== "Resizing" && type !== "FileSystemResizePending",
  );
  const grown = isMore(storageCapacity(volume))
    ? { volume: { ...volume, spec: { ...volume.spec, capacity: { storage } } } }
    : undefined;

  if (!volume.metadata.annotations[LOCAL_PATH_FS_TYPE]) {
    return {
      ...grown,
      claim: { ...claim, status: { ...claim.status, capacity: { storage }, conditions } },
      needsNode: false,
    };
  }

  if (!grown && claim.status.conditions?.some(({ type }) => type === "FileSystemResizePending")) {
    return undefined;
  }
  const pending = {
    type: "FileSystemResizePending",
    status: "True",
    lastTransitionTime: now,
    message: "Waiting for user to (re-)start a pod to finish file system resize of volume on node.",
  };
  return {
    ...grown,
    claim: { ...claim, status: { ...claim.status, conditions: [...conditions, pending] } },
    needsNode: true,
  };
}
