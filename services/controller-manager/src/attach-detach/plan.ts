import { createHash } from "node:crypto";
import {
  type CSIDriver,
  csiVolumeName,
  getControllerRef,
  isConditionTrue,
  isPodTerminal,
  jsonEqual,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type Stored,
  type VolumeAttachment,
} from "@flotilla/api";
import { hasOutOfServiceTaint } from "../shared/out-of-service.ts";
import { listClaims } from "../storage-protection/protection.ts";

/**
 * How long to wait for a node that isn't ready and still has an unneeded volume mounted, like
 * upstream's maxWaitForUnmountDuration.
 */
export const MAX_WAIT_FOR_UNMOUNT_MS = 6 * 60_000;

export interface ClusterView {
  pods: readonly Stored<Pod>[];
  nodes: readonly Stored<Node>[];
  attachments: readonly Stored<VolumeAttachment>[];
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  volume(name: string): Stored<PersistentVolume> | undefined;
  driver(name: string): CSIDriver | undefined;
  hasDriver(node: string, driver: string): boolean;
  /** Returns whether `attachments` has all that were created for this volume. */
  isCurrent(volume: string): boolean;
}

export interface VolumeToAttach {
  name: string;
  driver: string;
  handle: string;
  volume: string;
  node: string;
  pods: Pod[];
}

export type AttachAction =
  | { kind: "attach"; desired: VolumeToAttach; attachment: VolumeAttachment }
  /** The volume is attached to another node, and its access mode allows only one. */
  | { kind: "multi-attach"; desired: VolumeToAttach; message: string }
  | { kind: "no-driver"; desired: VolumeToAttach }
  /**
   * The cache lacks a new attachment of a volume, so it can't tell whether another one is allowed.
   */
  | { kind: "wait" }
  | { kind: "detach"; attachment: Stored<VolumeAttachment> };

/** Returns the name by which kubelets look up a VolumeAttachment. */
const attachmentName = (handle: string, driver: string, node: string): string =>
  `csi-${createHash("sha256")
    .update(handle + driver + node)
    .digest("hex")}`;

/** Returns the desired state of the world: the attachments that the existing pods need, by name. */
export function desiredStateOfWorld(view: ClusterView): Map<string, VolumeToAttach> {
  const desiredVolumes = new Map<string, VolumeToAttach>();

  for (const pod of view.pods) {
    const node = pod.spec?.nodeName;
    if (!node || isPodTerminal(pod)) continue;
    for (const claimName of listClaims(pod)) {
      const claim = view.claim(pod.metadata.namespace, claimName);
      const volume =
        claim?.status?.phase === "Bound" && mayUse(pod, claim)
          ? view.volume(claim.spec?.volumeName ?? "")
          : undefined;
      const csi = volume?.spec?.csi;
      if (!volume || !csi || view.driver(csi.driver)?.spec?.attachRequired === false) continue;

      const name = attachmentName(csi.volumeHandle, csi.driver, node);
      const known = desiredVolumes.get(name);
      if (known) {
        known.pods.push(pod);
      } else {
        desiredVolumes.set(name, {
          name,
          driver: csi.driver,
          handle: csi.volumeHandle,
          volume: volume.metadata.name,
          node,
          pods: [pod],
        });
      }
    }
  }

  return desiredVolumes;
}

/**
 * Returns whether the pod may use the claim. A claim that merely has the name of a pod's ephemeral
 * volume holds unrelated data, unless the pod also references it by name.
 */
function mayUse(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (
    pod.spec?.volumes?.some(
      ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim.metadata.name,
    )
  ) {
    return true;
  }
  return getControllerRef(claim)?.uid === pod.metadata.uid;
}

/**
 * Returns the changes that turn the existing attachments into the needed ones. This function is
 * pure.
 * @param unneededMs returns for how many milliseconds no pod has needed an attachment
 */
export function planAttachments(
  view: ClusterView,
  desiredVolumes: ReadonlyMap<string, VolumeToAttach>,
  unneededMs: (name: string) => number,
): AttachAction[] {
  const actions: AttachAction[] = [];
  for (const attachment of view.attachments) {
    const { name, deletionTimestamp } = attachment.metadata;
    // Attachments created by other controllers lack this prefix.
    if (deletionTimestamp || desiredVolumes.has(name) || !name.startsWith("csi-")) continue;
    if (!isMountedByNode(attachment, view, unneededMs(name))) {
      actions.push({ kind: "detach", attachment });
    }
  }

  const existing = new Map<string, VolumeAttachment>(
    view.attachments.map((attachment) => [attachment.metadata.name, attachment]),
  );
  for (const desired of desiredVolumes.values()) {
    if (existing.has(desired.name)) continue;
    if (!view.isCurrent(desired.volume)) {
      actions.push({ kind: "wait" });
      continue;
    }

    const conflict = findConflict(desired, [...existing.values()], view);
    if (conflict !== undefined) {
      actions.push({ kind: "multi-attach", desired, message: conflict });
      continue;
    }
    if (!view.hasDriver(desired.node, desired.driver)) {
      actions.push({ kind: "no-driver", desired });
      continue;
    }

    const { name, driver: attacher, node: nodeName, volume: persistentVolumeName } = desired;
    const attachment: VolumeAttachment = {
      metadata: { name },
      spec: { attacher, nodeName, source: { persistentVolumeName } },
    };
    existing.set(name, attachment);
    actions.push({ kind: "attach", desired, attachment });
  }

  return actions;
}

/**
 * Returns the names of attached volumes for each node whose status lists others. A volume that will
 * be detached is already left out, because upstream's kubelets only mount what the node's status
 * lists.
 */
export function planNodeStatuses(
  view: ClusterView,
  actions: readonly AttachAction[],
): Map<string, string[]> {
  const detaching = new Set(
    actions.filter((action) => action.kind === "detach").map(({ attachment }) => attachment),
  );
  const attached = new Map<string, string[]>(view.nodes.map(({ metadata }) => [metadata.name, []]));
  for (const attachment of view.attachments) {
    const { metadata, spec, status } = attachment;
    const csi = view.volume(spec?.source?.persistentVolumeName ?? "")?.spec?.csi;
    if (!csi || !status?.attached || metadata.deletionTimestamp || detaching.has(attachment)) {
      continue;
    }
    attached.get(spec.nodeName)?.push(csiVolumeName(csi.driver, csi.volumeHandle));
  }
  for (const { metadata, status } of view.nodes) {
    const names = attached.get(metadata.name)?.sort();
    const reported = (status?.volumesAttached ?? []).map(({ name }) => name);
    if (jsonEqual(names, reported)) attached.delete(metadata.name);
  }
  return attached;
}

/**
 * Returns whether the volume must stay attached because the node's status reports it as in use. The
 * out-of-service taint asserts that the node is powered off, so nothing can write to the volume any
 * more (KEP-2268). A ready node is never force-detached, because it may still be writing.
 */
export function isMountedByNode(
  { spec }: VolumeAttachment,
  view: ClusterView,
  unneededMs: number,
): boolean {
  const node = view.nodes.find(({ metadata }) => metadata.name === spec?.nodeName);
  const csi = view.volume(spec?.source?.persistentVolumeName ?? "")?.spec?.csi;
  if (!csi || !node?.status?.volumesInUse?.includes(csiVolumeName(csi.driver, csi.volumeHandle))) {
    return false;
  }
  if (hasOutOfServiceTaint(node)) return false;
  return isConditionTrue(node.status.conditions, "Ready") || unneededMs < MAX_WAIT_FOR_UNMOUNT_MS;
}

/**
 * Returns why other attachments keep a volume from being attached, if they do.
 * @param attachments those that exist, and those that are about to be created
 */
function findConflict(
  { volume, node, pods }: VolumeToAttach,
  attachments: VolumeAttachment[],
  view: ClusterView,
): string | undefined {
  const modes = view.volume(volume)?.spec?.accessModes ?? [];
  if (modes.some((mode) => mode === "ReadWriteMany" || mode === "ReadOnlyMany")) return undefined;
  const elsewhere = attachments.find(
    ({ metadata, spec }) =>
      spec?.source?.persistentVolumeName === volume &&
      spec.nodeName !== node &&
      metadata.name?.startsWith("csi-"),
  );
  if (!elsewhere) return undefined;
  const listKeys = (pod: Pod) => listClaims(pod).map((name) => `${pod.metadata.namespace}/${name}`);
  const claims = new Set(pods.flatMap(listKeys));
  const users = view.pods.filter(
    (pod) =>
      pod.spec?.nodeName === elsewhere.spec?.nodeName &&
      listKeys(pod).some((key) => claims.has(key)),
  );
  const start = `Multi-Attach error for volume "${volume}"`;
  if (users.length === 0) {
    return `${start} Volume is already exclusively attached to one node and can't be attached to another`;
  }
  return `${start} Volume is already used by pod(s) ${users.map(({ metadata }) => metadata.name).join(", ")}`;
}
