import {
  getStorageClass,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  quantityValue,
  SELECTED_NODE,
  STORAGE_PROVISIONER,
  type StorageClass,
  storageRequest,
} from "@flotilla/api";
import { DISK_DRIVER, type Volume } from "@flotilla/cloud-api";

/**
 * Blocks the deletion of a PV until its disk is deleted. All external provisioners use this name.
 */
export const FINALIZER = "external-provisioner.volume.kubernetes.io/finalizer";
const ZONE = "topology.kubernetes.io/zone";

export type Provision =
  /** The claim needs another provisioner, or isn't ready for provisioning. */
  | { kind: "none" }
  | { kind: "refuse"; why: string }
  | { kind: "create"; name: string; sizeBytes: number; zone: string | undefined };

/** Decides which disk a claim needs. Without a selected node, the cloud chooses the zone. */
export function planProvision(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass | undefined,
  node: Node | undefined,
): Provision {
  const { metadata, spec } = claim;
  const requested = STORAGE_PROVISIONER.some(
    (name) => metadata.annotations?.[name] === DISK_DRIVER,
  );
  if (!requested || spec?.volumeName || metadata.deletionTimestamp || !storageClass) {
    return { kind: "none" };
  }

  const rejectRequest = (why: string): Provision => ({ kind: "refuse", why });
  if (spec?.selector) return rejectRequest("claim.Spec.Selector is not supported");
  if (spec?.volumeMode === "Block") return rejectRequest("block volumes are not supported");
  if (spec?.dataSource ?? spec?.dataSourceRef) {
    return rejectRequest("volumes cannot be filled from a data source");
  }
  const shared = (spec?.accessModes ?? []).find(
    (mode) => mode !== "ReadWriteOnce" && mode !== "ReadWriteOncePod",
  );
  if (shared) {
    return rejectRequest(
      `${shared} is not supported: a disk is attached to one instance at a time`,
    );
  }

  const selected = metadata.annotations?.[SELECTED_NODE];
  if (selected && !node) return rejectRequest(`node "${selected}" not found`);

  const sizeBytes = quantityValue(storageRequest(claim));
  return {
    kind: "create",
    name: `pvc-${metadata.uid}`,
    sizeBytes,
    zone: node?.metadata.labels?.[ZONE],
  };
}

/** Builds the PV for a claim's disk, with node affinity to the disk's zone. */
export function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  disk: Volume,
): PersistentVolume {
  const { name, namespace, uid, resourceVersion } = claim.metadata;

  return {
    metadata: {
      name: disk.name,
      annotations: { [PROVISIONED_BY]: DISK_DRIVER },
      finalizers: [FINALIZER],
    },
    spec: {
      capacity: { storage: `${disk.sizeBytes / 2 ** 30}Gi` },
      accessModes: claim.spec?.accessModes,
      storageClassName: getStorageClass(claim),
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? "Delete",
      volumeMode: "Filesystem",
      claimRef: {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        name,
        namespace,
        uid,
        resourceVersion,
      },
      csi: { driver: DISK_DRIVER, volumeHandle: disk.id },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: ZONE, operator: "In", values: [disk.zone] }] },
          ],
        },
      },
    },
  };
}

export type Removal = "none" | "remove-finalizer" | "delete";

/**
 * Decides how to reclaim a volume: its disk is only deleted if the volume is released and its
 * reclaim policy is Delete.
 */
export function planRemoval({ metadata, spec, status }: PersistentVolume): Removal {
  if (metadata.annotations?.[PROVISIONED_BY] !== DISK_DRIVER || spec?.csi?.driver !== DISK_DRIVER) {
    return "none";
  }
  if (spec.persistentVolumeReclaimPolicy !== "Delete") {
    return metadata.finalizers?.includes(FINALIZER) ? "remove-finalizer" : "none";
  }
  return status?.phase === "Released" || status?.phase === "Failed" ? "delete" : "none";
}
