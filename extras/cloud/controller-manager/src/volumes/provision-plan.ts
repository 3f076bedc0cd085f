import {
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  quantityValue,
  SELECTED_NODE,
  STORAGE_PROVISIONER,
  type StorageClass,
  storageClassOf,
  storageRequest,
} from "@flotilla/api";
import { DISK_DRIVER, type Volume } from "@flotilla/cloud-api";

/** Keeps a volume's object until its disk has been deleted. All external provisioners use this name. */
export const FINALIZER = "external-provisioner.volume.kubernetes.io/finalizer";
const ZONE = "topology.kubernetes.io/zone";

export type Provision =
  /** The claim needs another provisioner, or isn't ready for provisioning. */
  { kind: "none" } | { kind: "refuse"; why: string } | { kind: "create"; name: string; size_bytes: number; zone: string | undefined };

/** Decides which disk a claim needs. Without a node that was chosen for its first pod, the cloud chooses the zone. */
export function planProvision(claim: PersistentVolumeClaim, storageClass: StorageClass | undefined, node: Node | undefined): Provision {
  const { metadata, spec } = claim;
  const asked = STORAGE_PROVISIONER.some((name) => metadata.annotations?.[name] === DISK_DRIVER);
  if (!asked || spec?.volumeName || metadata.deletionTimestamp || !storageClass) return { kind: "none" };
  const refuse = (why: string): Provision => ({ kind: "refuse", why });
  if (spec?.selector) return refuse("claim.Spec.Selector is not supported");
  if (spec?.volumeMode === "Block") return refuse("block volumes are not supported");
  if (spec?.dataSource ?? spec?.dataSourceRef) return refuse("volumes cannot be filled from a data source");
  const shared = (spec?.accessModes ?? []).find((mode) => mode !== "ReadWriteOnce" && mode !== "ReadWriteOncePod");
  if (shared) return refuse(`${shared} is not supported: a disk is attached to one instance at a time`);
  const selected = metadata.annotations?.[SELECTED_NODE];
  if (selected && !node) return refuse(`node "${selected}" not found`);
  const size_bytes = quantityValue(storageRequest(claim));
  return { kind: "create", name: `pvc-${metadata.uid}`, size_bytes, zone: node?.metadata.labels?.[ZONE] };
}

/** Describes a disk of the cloud as the volume of a claim. Only nodes in the disk's zone can use it. */
export function volumeFor(claim: PersistentVolumeClaim, storageClass: StorageClass, disk: Volume): PersistentVolume {
  const { name, namespace, uid, resourceVersion } = claim.metadata;
  return {
    metadata: { name: disk.name, annotations: { [PROVISIONED_BY]: DISK_DRIVER }, finalizers: [FINALIZER] },
    spec: {
      capacity: { storage: `${disk.size_bytes / 2 ** 30}Gi` },
      accessModes: claim.spec?.accessModes,
      storageClassName: storageClassOf(claim),
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? "Delete",
      volumeMode: "Filesystem",
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid, resourceVersion },
      csi: { driver: DISK_DRIVER, volumeHandle: disk.id },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: ZONE, operator: "In", values: [disk.zone] }] }] } },
    },
  };
}

export type Removal = "none" | "let-go" | "delete";

/** Decides what happens to the disk of a volume: it is only deleted if nobody claims the volume any more and its policy says so. */
export function planRemoval({ metadata, spec, status }: PersistentVolume): Removal {
  if (metadata.annotations?.[PROVISIONED_BY] !== DISK_DRIVER || spec?.csi?.driver !== DISK_DRIVER) return "none";
  if (spec.persistentVolumeReclaimPolicy !== "Delete") return metadata.finalizers?.includes(FINALIZER) ? "let-go" : "none";
  return status?.phase === "Released" || status?.phase === "Failed" ? "delete" : "none";
}
