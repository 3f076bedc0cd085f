import { CLAIM_FINALIZER, type PersistentVolume, type PersistentVolumeClaim } from "@flotilla/api";
import type { Pod, Volume } from "../pods/pod.ts";

/**
 * Reads claims and the volumes that they are bound to. The calls resolve to undefined if the object
 * doesn't exist.
 */
export interface ClaimSource {
  claim(namespace: string, name: string): Promise<PersistentVolumeClaim | undefined>;
  volume(name: string): Promise<PersistentVolume | undefined>;
}

/**
 * A volume of a pod. If it is a claim, it was replaced by the source of the claim's
 * PersistentVolume.
 */
export interface ResolvedVolume {
  volume: Volume;
  readOnly: boolean;
  /** The PersistentVolume, if the volume is a claim. */
  persistent?: PersistentVolume;
  claim?: PersistentVolumeClaim;
  /** Whether containers get a device file instead of a mounted file system (volumeMode Block). */
  block: boolean;
}

/**
 * Finds the PersistentVolume of a claim. Other volumes stay as they are.
 * @throws Error with upstream's message if the claim can't be used yet
 */
export async function resolveVolume(
  pod: Pod,
  volume: Volume,
  source: ClaimSource,
): Promise<ResolvedVolume> {
  const { persistentVolumeClaim, ephemeral, name } = volume;
  if (!persistentVolumeClaim && !ephemeral) {
    return { volume, readOnly: isReadOnly(volume), block: false };
  }

  const namespace = pod.metadata.namespace;
  const claimName = persistentVolumeClaim?.claimName ?? `${pod.metadata.name}-${name}`;
  const failed = (why: string) =>
    new Error(`error processing PVC ${namespace}/${claimName}: ${why}`);

  const claim = await source.claim(namespace, claimName);
  if (!claim) {
    throw failed(
      `failed to fetch PVC from API server: persistentvolumeclaims "${claimName}" not found`,
    );
  }
  if (
    ephemeral &&
    !claim.metadata.ownerReferences?.some(
      (owner) => owner.controller && owner.uid === pod.metadata.uid,
    )
  ) {
    throw failed("not the ephemeral PVC for the pod");
  }

  // A deleted claim remains until its pods have terminated, so they can still use it. Without the
  // finalizer, it may disappear at any moment.
  const isProtected = claim.metadata.finalizers?.includes(CLAIM_FINALIZER);
  if (claim.metadata.deletionTimestamp && !isProtected && pod.status?.phase !== "Running") {
    throw failed("PVC is being deleted");
  }
  if (claim.status?.phase !== "Bound") throw failed("PVC is not bound");

  const persistent = await source.volume(claim.spec?.volumeName ?? "");
  if (!persistent || persistent.spec?.claimRef?.uid !== claim.metadata.uid) {
    throw failed(`PV ${claim.spec?.volumeName} is not bound to the claim`);
  }
  checkMode(pod, name, persistent);

  const block = persistent.spec?.volumeMode === "Block";
  const backing = { name, ...getVolumeSource(persistent) } as Volume;
  return {
    volume: backing,
    persistent,
    claim,
    block,
    readOnly: persistentVolumeClaim?.readOnly === true || isReadOnly(backing),
  };
}

/**
 * Returns the group that pods need to use a volume's files, if its annotation names one. A value
 * that isn't a number is ignored.
 */
export function getVolumeGid(volume: PersistentVolume | undefined): number | undefined {
  const text = volume?.metadata.annotations?.["pv.beta.kubernetes.io/gid"] ?? "";
  return /^\+?\d+$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}

function checkMode(pod: Pod, volume: string, { spec }: PersistentVolume): void {
  const mode = spec?.volumeMode ?? "Filesystem";
  const containers = [...(pod.spec?.initContainers ?? []), ...pod.spec.containers];
  const used = (as: "volumeMounts" | "volumeDevices") =>
    containers.some((c) => c[as]?.some(({ name }) => name === volume));
  if (mode === "Block") {
    if (used("volumeMounts")) {
      throw new Error(`volume ${volume} has volumeMode Block, but is specified in volumeMounts`);
    }
    return;
  }
  if (used("volumeDevices")) {
    throw new Error(`volume ${volume} has volumeMode ${mode}, but is specified in volumeDevices`);
  }
}

/** Returns the field that describes where the volume is, such as `nfs` or `csi`. */
function getVolumeSource({ spec }: PersistentVolume): object {
  const {
    accessModes: _1,
    capacity: _2,
    claimRef: _3,
    mountOptions: _4,
    nodeAffinity: _5,
    persistentVolumeReclaimPolicy: _6,
    storageClassName: _7,
    volumeAttributesClassName: _8,
    volumeMode: _9,
    ...source
  } = spec;
  return source;
}

/**
 * Returns whether a volume is always read-only. This includes volumes with the contents of API
 * objects, because only those objects may change them.
 */
function isReadOnly(volume: Volume): boolean {
  return (
    Boolean(volume.configMap ?? volume.secret ?? volume.downwardAPI ?? volume.projected) ||
    volume.nfs?.readOnly === true
  );
}
