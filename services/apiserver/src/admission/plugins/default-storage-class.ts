import {
  findDefaultStorageClass,
  type KubeObject,
  type PersistentVolumeClaim,
} from "@flotilla/api";
import { type CacheReader, cachedObjects } from "../../storage/cached.ts";
import type { AdmissionPlugin } from "../plugin.ts";

const BETA_CLASS = "volume.beta.kubernetes.io/storage-class";

/**
 * Assigns the default StorageClass to a PVC that specifies none. An empty class name explicitly
 * requests no class.
 */
export function defaultStorageClass({ store }: { store: CacheReader }): AdmissionPlugin {
  return {
    name: "DefaultStorageClass",
    mutate({ definition, operation, subresource }, object) {
      if (definition.group !== "" || definition.resource !== "persistentvolumeclaims") return;
      if (operation !== "CREATE" || subresource !== "") return;
      const { spec } = object as KubeObject & PersistentVolumeClaim;
      if (
        !spec ||
        spec.storageClassName !== undefined ||
        object.metadata.annotations?.[BETA_CLASS] !== undefined
      ) {
        return;
      }
      const found = findDefaultStorageClass(cachedObjects(store, "storageclasses", ""));
      if (found) spec.storageClassName = found.metadata.name;
    },
  };
}
