import { type PersistentVolumeClaim, parseQuantity } from "@flotilla/api";
import { forbidden } from "../../request/errors.ts";
import { type CacheReader, cachedObject } from "../../storage/cached.ts";
import type { AdmissionPlugin } from "../plugin.ts";

const BETA_CLASS = "volume.beta.kubernetes.io/storage-class";

/** Rejects the expansion of a claim, unless it is bound and its class can expand volumes. */
export function persistentVolumeClaimResize({ store }: { store: CacheReader }): AdmissionPlugin {
  return {
    name: "PersistentVolumeClaimResize",
    validate({ definition, operation, subresource, name }, object, old) {
      if (definition.group !== "" || definition.resource !== "persistentvolumeclaims") return;
      if (operation !== "UPDATE" || subresource !== "" || !object || !old) return;
      const claim = object as PersistentVolumeClaim;
      const before = old as PersistentVolumeClaim;
      if (getRequestedStorage(claim) <= getRequestedStorage(before)) return;
      if (before.status?.phase !== "Bound") {
        throw forbidden(definition, name, "Only bound persistent volume claims can be expanded");
      }
      const className = getStorageClassName(claim);
      // A claim without a class may get one later, but that class hasn't provisioned its volume.
      const found =
        className === "" || className !== getStorageClassName(before)
          ? undefined
          : cachedObject(store, "storageclasses", "", className);
      if (found?.allowVolumeExpansion) return;
      const why =
        "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize";
      throw forbidden(definition, name, why);
    },
  };
}

const getRequestedStorage = ({ spec }: PersistentVolumeClaim): bigint =>
  parseQuantity(spec?.resources?.requests?.["storage"] ?? "0").nanos;

const getStorageClassName = ({ metadata, spec }: PersistentVolumeClaim): string =>
  metadata.annotations?.[BETA_CLASS] ?? spec?.storageClassName ?? "";
