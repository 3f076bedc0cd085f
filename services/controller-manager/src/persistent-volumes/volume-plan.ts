import {
  BOUND_BY_CONTROLLER,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PROVISIONED_BY,
  sameVolumeMode,
} from "@flotilla/api";
import { type PendingEvent, warning } from "../shared/events.ts";

/** The next step for one volume. */
export type VolumeStep =
  | { kind: "phase"; phase: "Available" | "Bound" | "Released" }
  /** The volume is reserved for a claim that is not bound yet, so the claim must be reconciled. */
  | { kind: "sync-claim" }
  | { kind: "mismatch"; onVolume: PendingEvent; onClaim: PendingEvent }
  /** The claim uses another volume, so this one becomes available to others. */
  | { kind: "unbind" }
  /**
   * The volume is released, and its reclaim policy keeps it or leaves its deletion to an external
   * provisioner.
   */
  | { kind: "keep" }
  /** The reclaim policy can't be applied. */
  | { kind: "fail"; event: PendingEvent };

/**
 * Decides on the next step for a volume. This function is pure.
 * @param claim the claim to which claimRef refers by name and uid, or undefined if it does not
 *   exist
 */
export function planVolume(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim | undefined,
): VolumeStep {
  // A user has written the reference, which has no uid, to reserve the volume for a future claim.
  if (!volume.spec?.claimRef?.uid) return { kind: "phase", phase: "Available" };
  if (!claim) return planReclaim(volume);
  const { name } = volume.metadata;
  if (claim.spec?.volumeName === name) return { kind: "phase", phase: "Bound" };
  if (claim.spec?.volumeName) {
    const provisioned = volume.metadata.annotations?.[PROVISIONED_BY] !== undefined;
    return provisioned && volume.spec.persistentVolumeReclaimPolicy === "Delete"
      ? planReclaim(volume)
      : { kind: "unbind" };
  }
  if (sameVolumeMode(volume, claim)) return { kind: "sync-claim" };
  return {
    kind: "mismatch",
    onVolume: warning(
      "VolumeMismatch",
      `Cannot bind PersistentVolume to requested PersistentVolumeClaim "${claim.metadata.name}" due to incompatible volumeMode.`,
    ),
    onClaim: warning(
      "VolumeMismatch",
      `Cannot bind PersistentVolume "${name}" to requested PersistentVolumeClaim due to incompatible volumeMode.`,
    ),
  };
}

/**
 * Returns the volume without its claim. If this controller had bound it, it is free for every
 * claim. If a user had reserved it, it stays reserved by name.
 */
export function withoutClaim(volume: PersistentVolume): PersistentVolume {
  const { [BOUND_BY_CONTROLLER]: boundByController, ...annotations } =
    volume.metadata.annotations ?? {};
  const metadata = { ...volume.metadata, annotations };
  const { claimRef, ...spec } = volume.spec;
  if (boundByController !== undefined) return { ...volume, metadata, spec };
  return {
    ...volume,
    metadata,
    spec: { ...spec, claimRef: { ...claimRef, uid: undefined, resourceVersion: undefined } },
  };
}

/**
 * Decides what happens to a volume whose claim is gone. This controller creates no volumes itself,
 * so it cannot delete or recycle any.
 */
function planReclaim(volume: PersistentVolume): VolumeStep {
  const phase = volume.status?.phase;
  // Writing the phase triggers another reconciliation, which continues from there.
  if (phase !== "Released" && phase !== "Failed") return { kind: "phase", phase: "Released" };

  const fail = (reason: string, message: string): VolumeStep => ({
    kind: "fail",
    event: warning(reason, message),
  });

  switch (volume.spec?.persistentVolumeReclaimPolicy) {
    case "Retain":
      return { kind: "keep" };
    case "Recycle":
      return fail("VolumeFailedRecycle", "No recycler plugin found for the volume!");
    case "Delete": {
      const provisioner = volume.metadata.annotations?.[PROVISIONED_BY];
      if (provisioner && !provisioner.startsWith("kubernetes.io/")) return { kind: "keep" };
      // A CSI driver also deletes statically provisioned volumes.
      if (!provisioner && volume.spec.csi) return { kind: "keep" };

      const { name } = volume.metadata;
      return fail(
        "VolumeFailedDelete",
        `error getting deleter volume plugin for volume "${name}": no deletable volume plugin matched`,
      );
    }
    default:
      return fail(
        "VolumeUnknownReclaimPolicy",
        "Volume has unrecognized PersistentVolumeReclaimPolicy",
      );
  }
}
