import {
  getStorageClass,
  LOCAL_PATH_FS_TYPE,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  SELECTED_NODE,
  STORAGE_PROVISIONER,
  type StorageClass,
  type Stored,
  storageRequest,
} from "@flotilla/api";
import { isHollow } from "@flotilla/api/hollow.ts";

export const PROVISIONER = "flotilla.dev/local-path";
/**
 * Keeps a volume's object until its directory has been deleted. All external provisioners use this
 * name.
 */
export const FINALIZER = "external-provisioner.volume.kubernetes.io/finalizer";
export const HELPER_IMAGE = "flotilla.dev/helper-image";

/** Parameters that a StorageClass of this provisioner must have. */
interface Parameters {
  /**
   * Directory on the node in which each volume gets a subdirectory. "$(NODE_NAME)" is replaced by
   * the node's name.
   */
  nodePath?: string;
  /** Image that contains `rm`, for the pod that deletes the directory. */
  helperImage?: string;
  /**
   * The volume's file system type. With "ext4", the kubelet creates a file system of the claim's
   * size in the directory, which needs loop devices on the node.
   */
  fsType?: string;
}

export type Provision =
  /** The claim needs another provisioner, or is not ready for provisioning. */
  { kind: "none" } | { kind: "refuse"; why: string } | { kind: "create"; volume: PersistentVolume };

export function planProvision(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass | undefined,
  node: Stored<Node> | undefined,
): Provision {
  const requested = STORAGE_PROVISIONER.some(
    (name) => claim.metadata.annotations?.[name] === PROVISIONER,
  );
  if (!requested || claim.spec?.volumeName || claim.metadata.deletionTimestamp || !storageClass) {
    return { kind: "none" };
  }

  const refuse = (why: string): Provision => ({ kind: "refuse", why });
  const { nodePath, helperImage, fsType = "" }: Parameters = storageClass.parameters ?? {};
  if (!nodePath?.startsWith("/") || !helperImage) {
    return refuse("the parameters nodePath (an absolute path) and helperImage are required");
  }
  if (fsType !== "" && fsType !== "ext4") {
    return refuse(`fsType "${fsType}" is not supported: use ext4`);
  }

  if (claim.spec?.selector) return refuse("claim.Spec.Selector is not supported");
  if (claim.spec?.volumeMode === "Block") {
    return refuse("block volumes are not supported: a local volume is a directory");
  }
  if (claim.spec?.dataSource ?? claim.spec?.dataSourceRef) {
    return refuse("volumes cannot be filled from a data source");
  }
  if (claim.spec?.volumeAttributesClassName) {
    return refuse("a local volume has no attributes that a VolumeAttributesClass could change");
  }
  const shared = (claim.spec?.accessModes ?? []).find(
    (mode) => mode !== "ReadWriteOnce" && mode !== "ReadWriteOncePod",
  );
  if (shared) {
    return refuse(`${shared} is not supported: only the pods of one node can reach a local volume`);
  }

  const selected = claim.metadata.annotations?.[SELECTED_NODE];
  if (!selected) {
    return refuse(
      "no node was specified: the StorageClass needs volumeBindingMode WaitForFirstConsumer",
    );
  }
  if (!node) return refuse(`node "${selected}" not found`);

  return {
    kind: "create",
    volume: volumeFor(claim, storageClass, node, { nodePath, helperImage, fsType }),
  };
}

function volumeFor(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  node: Stored<Node>,
  parameters: Required<Parameters>,
): PersistentVolume {
  const { name: claimName, namespace, uid, resourceVersion } = claim.metadata;
  const name = `pvc-${uid}`;
  const dir = parameters.nodePath
    .replaceAll("$(NODE_NAME)", node.metadata.name)
    .replace(/\/+$/, "");
  const hostname = node.metadata.labels?.["kubernetes.io/hostname"] ?? node.metadata.name;
  // A hollow node creates no file system, so an expansion must not wait for it to grow one.
  const fsType = isHollow(node) ? "" : parameters.fsType;

  return {
    metadata: {
      name,
      annotations: {
        [PROVISIONED_BY]: PROVISIONER,
        [HELPER_IMAGE]: parameters.helperImage,
        ...(fsType && { [LOCAL_PATH_FS_TYPE]: fsType }),
      },
      finalizers: [FINALIZER],
    },
    spec: {
      capacity: { storage: storageRequest(claim) },
      accessModes: claim.spec?.accessModes,
      storageClassName: getStorageClass(claim),
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? "Delete",
      ...(storageClass.mountOptions ? { mountOptions: storageClass.mountOptions } : {}),
      volumeMode: "Filesystem",
      claimRef: {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        name: claimName,
        namespace,
        uid,
        resourceVersion,
      },
      hostPath: { path: `${dir}/${name}`, type: "DirectoryOrCreate" },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            {
              matchExpressions: [
                { key: "kubernetes.io/hostname", operator: "In", values: [hostname] },
              ],
            },
          ],
        },
      },
    },
  };
}
