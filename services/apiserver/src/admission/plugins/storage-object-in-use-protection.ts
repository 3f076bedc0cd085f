import { CLAIM_FINALIZER } from "@flotilla/api";
import type { AdmissionPlugin } from "../plugin.ts";

const FINALIZERS: Record<string, string> = {
  "/persistentvolumes": "kubernetes.io/pv-protection",
  "/persistentvolumeclaims": CLAIM_FINALIZER,
  "storage.k8s.io/volumeattributesclasses": "kubernetes.io/vac-protection",
};

/**
 * Adds finalizers that keep volumes, claims and VolumeAttributesClasses from being deleted while
 * they are in use. The protection controllers remove them afterwards.
 */
export function storageObjectInUseProtection(): AdmissionPlugin {
  return {
    name: "StorageObjectInUseProtection",
    mutate({ definition, operation, subresource }, { metadata }) {
      const finalizer = FINALIZERS[`${definition.group}/${definition.resource}`];
      if (
        !finalizer ||
        operation !== "CREATE" ||
        subresource !== "" ||
        metadata.finalizers?.includes(finalizer)
      ) {
        return;
      }
      metadata.finalizers = [...(metadata.finalizers ?? []), finalizer];
    },
  };
}
