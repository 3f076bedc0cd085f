import { createHash } from "node:crypto";
import {
  type CSIDriver,
  controllerOf,
  csiVolumeName,
  isConditionTrue,
  isPodTerminal,
  jsonEqual,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  type VolumeAttachment,
} from "@flotilla/api";
import { hasOutOfServiceTaint } from "../shared/out-of-service.ts";
import { claimsOf } from "../storage-protection/protection.ts";

/** How long to wait for a node that isn't ready and still has an unneeded volume mounted, like upstream's maxWaitForUnmountDuration. */
export const UNMOUNT_PATIENCE_MS = 6 * 60_000;

export interface ClusterView {
  pods: readonly Pod[];
  nodes: readonly Node[];
  attachments: readonly VolumeAttachment[];
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  volume(name: string): PersistentVolume | undefined;
  driver(name: string): CSIDriver | undefined;
  hasDriver(node: string, driver: string): boolean;
  /** Whether `attachments` has all that were created for this volume. */
  isCurrent(volume: string): boolean;
}

export interface Wanted {
  name: string;
  driver: string;
  handle: string;
  volume: string;
  node: string;
  pods: Pod[];
}

export type AttachAction =
  | { kind: "attach"; wanted: Wanted; attachment: VolumeAttachment }
  /** The volume is attached to another node, and its access mode allows only one. */
  | { kind: "multi-attach"; wanted: Wanted; message: string }
  | { kind: "no-driver"; wanted: Wanted }
  /** The cache lacks a new attachment of a volume, so it can't tell whether another one is allowed. */
  | { kind: "wait" }
  | { kind: "detach"; attachment: VolumeAttachment };

/** Returns the name under which kubelets look for a VolumeAttachment. */
const attachmentName = (handle: string, driver: string, node: string): string =>
  `csi-${createHash("sha256")
    .update(handle + driver + node)
    .digest("hex")}`;

/** Returns the attachments that the existing pods need, by name. */
export function wantedAttachments(view: ClusterView): Map<string, Wanted> {
  const wanted = new Map<string, Wanted>();
  for (const pod of view.pods) {
    const node = pod.spec?.nodeName;
    if (!node || isPodTerminal(pod)) continue;
    for (const claimName of claimsOf(pod)) {
      const claim = view.claim(pod.metadata.namespace!, claimName);
      const volume = claim?.status?.phase === "Bound" && mayUse(pod, claim) ? view.volume(claim.spec?.volumeName ?? "") : undefined;
      const csi = volume?.spec?.csi;
      if (!volume || !csi || view.driver(csi.driver)?.spec?.attachRequired === false) continue;
      const name = attachmentName(csi.volumeHandle, csi.driver, node);
      const known = wanted.get(name);
      if (known) known.pods.push(pod);
      else wanted.set(name, { name, driver: csi.driver, handle: csi.volumeHandle, volume: volume.metadata.name!, node, pods: [pod] });
    }
  }
  return wanted;
}

/** A claim that merely has the name of a pod's ephemeral volume holds somebody else's data, unless the pod also asks for it by name. */
function mayUse(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (pod.spec?.volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim.metadata.name)) return true;
  return controllerOf(claim)?.uid === pod.metadata.uid;
}

/**
 * Returns the changes that turn the existing attachments into the needed ones. This function is pure.
 * @param unneeded_ms returns for how many milliseconds no pod has needed an attachment
 */
export function planAttachments(
  view: ClusterView,
  wanted: ReadonlyMap<string, Wanted>,
  unneeded_ms: (name: string) => number,
): AttachAction[] {
  const actions: AttachAction[] = [];
  for (const attachment of view.attachments) {
    const { name, deletionTimestamp } = attachment.metadata;
    // Attachments that other programs have created have names without this prefix.
    if (deletionTimestamp || wanted.has(name!) || !name?.startsWith("csi-")) continue;
    if (!isHeld(attachment, view, unneeded_ms(name))) actions.push({ kind: "detach", attachment });
  }
  const present = new Map(view.attachments.map((attachment) => [attachment.metadata.name!, attachment]));
  for (const one of wanted.values()) {
    if (present.has(one.name)) continue;
    if (!view.isCurrent(one.volume)) {
      actions.push({ kind: "wait" });
      continue;
    }
    const conflict = conflictOf(one, [...present.values()], view);
    if (conflict !== undefined) {
      actions.push({ kind: "multi-attach", wanted: one, message: conflict });
      continue;
    }
    if (!view.hasDriver(one.node, one.driver)) {
      actions.push({ kind: "no-driver", wanted: one });
      continue;
    }
    const { name, driver: attacher, node: nodeName, volume: persistentVolumeName } = one;
    const attachment: VolumeAttachment = { metadata: { name }, spec: { attacher, nodeName, source: { persistentVolumeName } } };
    present.set(name, attachment);
    actions.push({ kind: "attach", wanted: one, attachment });
  }
  return actions;
}

/**
 * Returns the names of attached volumes for each node whose status lists others. A volume that will be detached is already left
 * out, because upstream's kubelets only mount what the node's status lists.
 */
export function planNodeStatuses(view: ClusterView, actions: readonly AttachAction[]): Map<string, string[]> {
  const leaving = new Set(actions.flatMap((action) => (action.kind === "detach" ? [action.attachment] : [])));
  const attached = new Map<string, string[]>(view.nodes.map(({ metadata }) => [metadata.name!, []]));
  for (const attachment of view.attachments) {
    const { metadata, spec, status } = attachment;
    const csi = view.volume(spec?.source?.persistentVolumeName ?? "")?.spec?.csi;
    if (!csi || !status?.attached || metadata.deletionTimestamp || leaving.has(attachment)) continue;
    attached.get(spec.nodeName)?.push(csiVolumeName(csi.driver, csi.volumeHandle));
  }
  for (const { metadata, status } of view.nodes) {
    const names = attached.get(metadata.name!)!.sort();
    const told = (status?.volumesAttached ?? []).map(({ name }) => name);
    if (jsonEqual(names, told)) attached.delete(metadata.name!);
  }
  return attached;
}

/**
 * Whether the volume has to stay because the node's status says that it is still mounted there. The taint "out-of-service"
 * promises that the machine is off, so nothing can write to the volume any more (KEP-2268). A node that is ready gets all
 * the time it needs, because it may still be writing.
 */
export function isHeld({ spec }: VolumeAttachment, view: ClusterView, unneeded_ms: number): boolean {
  const node = view.nodes.find(({ metadata }) => metadata.name === spec?.nodeName);
  const csi = view.volume(spec?.source?.persistentVolumeName ?? "")?.spec?.csi;
  if (!csi || !node?.status?.volumesInUse?.includes(csiVolumeName(csi.driver, csi.volumeHandle))) return false;
  if (hasOutOfServiceTaint(node)) return false;
  return isConditionTrue(node.status.conditions, "Ready") || unneeded_ms < UNMOUNT_PATIENCE_MS;
}

/** @param attachments those that exist, and those that are about to be created */
function conflictOf({ volume, node, pods }: Wanted, attachments: VolumeAttachment[], view: ClusterView): string | undefined {
  const modes = view.volume(volume)?.spec?.accessModes ?? [];
  if (modes.some((mode) => mode === "ReadWriteMany" || mode === "ReadOnlyMany")) return undefined;
  const elsewhere = attachments.find(
    ({ metadata, spec }) => spec?.source?.persistentVolumeName === volume && spec.nodeName !== node && metadata.name?.startsWith("csi-"),
  );
  if (!elsewhere) return undefined;
  const keysOf = (pod: Pod) => claimsOf(pod).map((name) => `${pod.metadata.namespace}/${name}`);
  const claims = new Set(pods.flatMap(keysOf));
  const users = view.pods.filter((pod) => pod.spec?.nodeName === elsewhere.spec?.nodeName && keysOf(pod).some((key) => claims.has(key)));
  const start = `Multi-Attach error for volume "${volume}"`;
  if (users.length === 0) return `${start} Volume is already exclusively attached to one node and can't be attached to another`;
  return `${start} Volume is already used by pod(s) ${users.map(({ metadata }) => metadata.name).join(", ")}`;
}
