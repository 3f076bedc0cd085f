import type * as k8s from "@kubernetes/client-node";
import { resourceType } from "../../resource-type.ts";
import type { Namespaced, Obj } from "../../types.ts";

export type CSIDriver = Obj<k8s.V1CSIDriver>;
export const CSIDrivers = resourceType<CSIDriver>(
  "storage.k8s.io",
  "v1",
  "csidrivers",
  "CSIDriver",
  { namespaced: false },
);

export type CSINode = Obj<k8s.V1CSINode>;
export const CSINodes = resourceType<CSINode>("storage.k8s.io", "v1", "csinodes", "CSINode", {
  namespaced: false,
});

export type CSIStorageCapacity = Namespaced<Obj<k8s.V1CSIStorageCapacity>>;
export const CSIStorageCapacities = resourceType<CSIStorageCapacity>(
  "storage.k8s.io",
  "v1",
  "csistoragecapacities",
  "CSIStorageCapacity",
);

export type StorageClass = Obj<k8s.V1StorageClass>;
export const StorageClasses = resourceType<StorageClass>(
  "storage.k8s.io",
  "v1",
  "storageclasses",
  "StorageClass",
  { namespaced: false },
);

export type VolumeAttachment = Obj<k8s.V1VolumeAttachment>;
export const VolumeAttachments = resourceType<VolumeAttachment>(
  "storage.k8s.io",
  "v1",
  "volumeattachments",
  "VolumeAttachment",
  { namespaced: false },
);

export type VolumeAttributesClass = Obj<k8s.V1VolumeAttributesClass>;
export const VolumeAttributesClasses = resourceType<VolumeAttributesClass>(
  "storage.k8s.io",
  "v1",
  "volumeattributesclasses",
  "VolumeAttributesClass",
  { namespaced: false },
);
