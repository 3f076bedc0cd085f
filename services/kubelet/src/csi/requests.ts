import { createHash } from "node:crypto";
import { type CSIDriver, type PersistentVolume, storageCapacity } from "@flotilla/api";
import type { VolumeCapability } from "@flotilla/rpc/csi";
import { VolumeCapability_AccessMode_Mode as Mode } from "@flotilla/rpc/csi";
import type { Pod, Volume } from "../pods/pod.ts";

/** The name of a secret or a claim. */
export interface NamespacedName {
  name?: string;
  namespace?: string;
}

/**
 * A CSI volume as a pod uses it. It comes from a PersistentVolume, or the pod's spec describes it
 * (an inline volume).
 */
export interface CsiVolumeSpec {
  /**
   * The name of the volume's directory: the PersistentVolume's name, or an inline volume's name in
   * the pod.
   */
  name: string;
  driver: string;
  handle: string;
  inline: boolean;
  /** Whether the pod gets a device file instead of a file system. */
  block: boolean;
  readOnly: boolean;
  fsType: string;
  attributes: Record<string, string>;
  accessModes: readonly string[];
  mountOptions: readonly string[];
  stageSecret?: NamespacedName;
  publishSecret?: NamespacedName;
  expandSecret?: NamespacedName;
  /** The capacity of the PersistentVolume, or "0" if there is none. */
  size: string;
  /** The claim that the PersistentVolume is bound to. */
  claim?: NamespacedName;
}

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
export const stagingDirName = (handle: string): string => sha256(handle);
/** Returns the name of the VolumeAttachment object for a volume and a node. */
export const attachmentName = (handle: string, driver: string, node: string): string =>
  `csi-${sha256(handle + driver + node)}`;

export function csiVolumeSpec(
  pod: Pod,
  volume: Volume,
  persistent: PersistentVolume | undefined,
  readOnly: boolean,
  block: boolean,
): CsiVolumeSpec {
  const source = persistent?.spec?.csi;

  if (persistent && source) {
    return {
      name: persistent.metadata.name!,
      driver: source.driver,
      handle: source.volumeHandle,
      inline: false,
      block,
      readOnly: readOnly || source.readOnly === true,
      fsType: source.fsType ?? "",
      attributes: source.volumeAttributes ?? {},
      accessModes: persistent.spec?.accessModes ?? [],
      mountOptions: persistent.spec?.mountOptions ?? [],
      stageSecret: source.nodeStageSecretRef,
      publishSecret: source.nodePublishSecretRef,
      expandSecret: source.nodeExpandSecretRef,
      size: storageCapacity(persistent),
      claim: persistent.spec?.claimRef,
    };
  }

  const {
    driver,
    fsType = "",
    volumeAttributes = {},
    nodePublishSecretRef,
    readOnly: sourceReadOnly,
  } = volume.csi!;

  return {
    name: volume.name,
    driver,
    handle: `csi-${sha256(`${volume.name}${pod.metadata.namespace}${pod.metadata.name}${pod.metadata.uid}`)}`,
    inline: true,
    block: false,
    readOnly: sourceReadOnly === true,
    fsType,
    attributes: volumeAttributes,
    accessModes: ["ReadWriteOnce"],
    mountOptions: [],
    size: "0",
    ...(nodePublishSecretRef
      ? { publishSecret: { ...nodePublishSecretRef, namespace: pod.metadata.namespace } }
      : {}),
  };
}

const MODES: Record<string, Mode> = {
  ReadWriteMany: Mode.MULTI_NODE_MULTI_WRITER,
  ReadOnlyMany: Mode.MULTI_NODE_READER_ONLY,
  ReadWriteOnce: Mode.SINGLE_NODE_WRITER,
  ReadWriteOncePod: Mode.SINGLE_NODE_WRITER,
};
const MODES_BY_WRITERS: Record<string, Mode> = {
  ...MODES,
  ReadWriteOnce: Mode.SINGLE_NODE_MULTI_WRITER,
  ReadWriteOncePod: Mode.SINGLE_NODE_SINGLE_WRITER,
};

/**
 * Builds the volume capability of a CSI request. A request carries one access mode. Like upstream,
 * we send the volume's first.
 * @param group the pod's fsGroup, if the driver applies it itself
 * @param supportsMultiWriter whether the driver has the SINGLE_NODE_MULTI_WRITER capability
 */
export function buildCapability(
  use: CsiVolumeSpec,
  group: number | undefined,
  supportsMultiWriter: boolean,
): VolumeCapability {
  const accessMode = {
    mode: (supportsMultiWriter ? MODES_BY_WRITERS : MODES)[use.accessModes[0] ?? "ReadWriteOnce"]!,
  };
  if (use.block) return { accessType: { $case: "block", value: {} }, accessMode };
  const mount = {
    fsType: use.fsType,
    mountFlags: [...use.mountOptions],
    volumeMountGroup: group === undefined ? "" : String(group),
  };
  return { accessType: { $case: "mount", value: mount }, accessMode };
}

/** Returns the volume context for drivers with podInfoOnMount. */
export function podInfo(pod: Pod, inline: boolean): Record<string, string> {
  return {
    "csi.storage.k8s.io/pod.name": pod.metadata.name,
    "csi.storage.k8s.io/pod.namespace": pod.metadata.namespace,
    "csi.storage.k8s.io/pod.uid": pod.metadata.uid,
    "csi.storage.k8s.io/serviceAccount.name": pod.spec?.serviceAccountName ?? "",
    "csi.storage.k8s.io/ephemeral": String(inline),
  };
}

/** Returns whether the kubelet has to set the group of the volume's files to the pod's fsGroup. */
export function needsFsGroup(use: CsiVolumeSpec, driver: CSIDriver | undefined): boolean {
  const policy = driver?.spec?.fsGroupPolicy ?? "ReadWriteOnceWithFSType";
  if (use.block || use.readOnly || policy === "None") return false;
  return (
    policy === "File" ||
    (use.fsType !== "" && use.accessModes.some((mode) => mode.startsWith("ReadWriteOnce")))
  );
}
