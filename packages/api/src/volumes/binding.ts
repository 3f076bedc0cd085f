/**
 * Matches PersistentVolumes to claims. Both the volume binder and the scheduler use these rules.
 */
import { DEFAULT_STORAGE_CLASS, newestDefault } from "../default-class.ts";
import { matchesNodeSelectorTerm } from "../kinds/core/node/affinity.ts";
import type { Node, PersistentVolume, PersistentVolumeClaim } from "../kinds/core/types.ts";
import type { StorageClass } from "../kinds/storage/types.ts";
import { compareQuantity, parseQuantity } from "../quantity.ts";
import { matchesLabelSelector } from "../selectors.ts";
import { BETA_STORAGE_CLASS, BOUND_BY_CONTROLLER } from "./annotations.ts";

/**
 * Returns the name of the class. "" means that there is none, and undefined that the cluster's
 * default class is used.
 */
export function getStorageClass({
  metadata,
  spec,
}: PersistentVolumeClaim | PersistentVolume): string | undefined {
  return metadata.annotations?.[BETA_STORAGE_CLASS] ?? spec?.storageClassName;
}

export const storageRequest = (claim: PersistentVolumeClaim): string =>
  claim.spec?.resources?.requests?.["storage"] ?? "0";
export const storageCapacity = (volume: PersistentVolume): string =>
  volume.spec?.capacity?.["storage"] ?? "0";

/** Returns the class for claims that don't name one. */
export const findDefaultStorageClass = (
  classes: readonly StorageClass[],
): StorageClass | undefined => newestDefault(classes, DEFAULT_STORAGE_CLASS);

/**
 * Returns whether the volume's claimRef refers to the claim. If a user pre-bound it without a UID,
 * only the name has to match.
 */
export function isReservedFor(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const ref = volume.spec?.claimRef;
  if (!ref || ref.name !== claim.metadata.name || ref.namespace !== claim.metadata.namespace) {
    return false;
  }
  return !ref.uid || ref.uid === claim.metadata.uid;
}

/**
 * Returns the volume with a claimRef to the claim. If the volume already has it, the same object is
 * returned.
 */
export function reserveFor(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim,
): PersistentVolume {
  const { name, namespace, uid, resourceVersion } = claim.metadata;
  const isReserved = isReservedFor(volume, claim);
  if (isReserved && volume.spec.claimRef?.uid === uid) return volume;
  const annotations = isReserved
    ? volume.metadata.annotations
    : { ...volume.metadata.annotations, [BOUND_BY_CONTROLLER]: "yes" };
  const claimRef = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    name,
    namespace,
    uid,
    resourceVersion,
  };
  return {
    ...volume,
    metadata: { ...volume.metadata, annotations },
    spec: { ...volume.spec, claimRef },
  };
}

/** Returns whether pods on the node can use the volume. */
export function isReachableFrom(volume: PersistentVolume, node: Node): boolean {
  const required = volume.spec?.nodeAffinity?.required;
  return (
    required === undefined ||
    required.nodeSelectorTerms.some((term) => matchesNodeSelectorTerm(term, node))
  );
}

const getVolumeMode = ({ spec }: PersistentVolume | PersistentVolumeClaim): string =>
  spec?.volumeMode ?? "Filesystem";
export const sameVolumeMode = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  getVolumeMode(volume) === getVolumeMode(claim);

function offersAccess(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  return (claim.spec?.accessModes ?? []).every((mode) => volume.spec?.accessModes?.includes(mode));
}

const isLargeEnough = (volume: PersistentVolume, claim: PersistentVolumeClaim): boolean =>
  compareQuantity(parseQuantity(storageCapacity(volume)), parseQuantity(storageRequest(claim))) >=
  0;

const getAttributesClass = ({ spec }: PersistentVolume | PersistentVolumeClaim): string =>
  spec?.volumeAttributesClassName ?? "";

/**
 * Returns upstream's message for why a claim can't bind to the volume that it names, or undefined
 * if it can.
 */
export function volumeMismatch(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim,
): string | undefined {
  if (volume.metadata.deletionTimestamp) {
    return `the volume is marked for deletion "${volume.metadata.name}"`;
  }
  if (!isLargeEnough(volume, claim)) return "requested PV is too small";
  if ((getStorageClass(volume) ?? "") !== (getStorageClass(claim) ?? "")) {
    return "storageClassName does not match";
  }
  if (getAttributesClass(volume) !== getAttributesClass(claim)) {
    return "volumeAttributesClassName does not match";
  }
  if (!sameVolumeMode(volume, claim)) return "incompatible volumeMode";
  return offersAccess(volume, claim) ? undefined : "incompatible accessMode";
}

export interface MatchOptions {
  /** The pod's node. The scheduler passes one; the binder doesn't. */
  node?: Node;
  /** Names of volumes already chosen for other claims. */
  taken?: ReadonlySet<string>;
  /**
   * Whether the class is WaitForFirstConsumer. Without a node, only a volume pre-bound to the claim
   * then matches.
   */
  waits?: boolean;
}

/**
 * Returns the volume that is reserved for the claim, or else the smallest free one that fits. As in
 * upstream, volumes with fewer access modes come first.
 */
export function findVolumeFor<V extends PersistentVolume>(
  claim: PersistentVolumeClaim,
  volumes: readonly V[],
  { node, taken, waits = false }: MatchOptions = {},
): V | undefined {
  const usable = volumes.filter(
    (volume) =>
      !volume.metadata.deletionTimestamp &&
      !taken?.has(volume.metadata.name!) &&
      isLargeEnough(volume, claim) &&
      sameVolumeMode(volume, claim) &&
      getAttributesClass(volume) === getAttributesClass(claim) &&
      offersAccess(volume, claim),
  );

  const reserved = usable.find((volume) => isReservedFor(volume, claim));
  if (reserved) return node && !isReachableFrom(reserved, node) ? undefined : reserved;
  if (waits && !node) return undefined;

  const free = usable.filter(
    (volume) =>
      !volume.spec?.claimRef &&
      isAvailablePhase(volume.status?.phase) &&
      (getStorageClass(volume) ?? "") === (getStorageClass(claim) ?? "") &&
      (!claim.spec?.selector ||
        matchesLabelSelector(claim.spec.selector, volume.metadata.labels)) &&
      (!node || isReachableFrom(volume, node)),
  );
  return free.reduce<V | undefined>(
    (best, volume) => (best && !isBetterFit(volume, best) ? best : volume),
    undefined,
  );
}

/**
 * Returns whether a volume in this phase is available. "Pending" means that the binder hasn't
 * synced it yet.
 */
const isAvailablePhase = (phase = "Pending"): boolean =>
  phase === "Available" || phase === "Pending";

function isBetterFit(a: PersistentVolume, b: PersistentVolume): boolean {
  const [modesOfA, modesOfB] = [a, b].map(({ spec }) => spec?.accessModes?.length ?? 0) as [
    number,
    number,
  ];
  if (modesOfA !== modesOfB) return modesOfA < modesOfB;
  const order = compareQuantity(
    parseQuantity(storageCapacity(a)),
    parseQuantity(storageCapacity(b)),
  );
  return order !== 0 ? order < 0 : a.metadata.name! < b.metadata.name!;
}
