import {
  compareQuantity,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  parseQuantity,
  storageCapacity,
  storageRequest,
} from "@flotilla/api";
import { PROVISIONER } from "./provision.ts";

export interface Expansion {
  /** Undefined if the volume already has the requested size. */
  volume?: PersistentVolume;
  claim: PersistentVolumeClaim;
}

/** Plans the expansion of a claim. A directory has no fixed size, so only the two objects have to be updated. */
export function planExpansion(claim: PersistentVolumeClaim, volume: PersistentVolume | undefined): Expansion | undefined {
  if (claim.status?.phase !== "Bound" || volume?.metadata.annotations?.[PROVISIONED_BY] !== PROVISIONER) return undefined;
  const storage = storageRequest(claim);
  const isMore = (than: string) => compareQuantity(parseQuantity(storage), parseQuantity(than)) > 0;
  if (!isMore(claim.status.capacity?.["storage"] ?? "0")) return undefined;
  const conditions = (claim.status.conditions ?? []).filter(({ type }) => type !== "Resizing" && type !== "FileSystemResizePending");
  return {
    ...(isMore(storageCapacity(volume)) ? { volume: { ...volume, spec: { ...volume.spec, capacity: { storage } } } } : {}),
    claim: { ...claim, status: { ...claim.status, capacity: { storage }, conditions } },
  };
}
