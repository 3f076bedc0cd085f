import {
  BIND_COMPLETED,
  BOUND_BY_CONTROLLER,
  findDefaultStorageClass,
  findVolumeFor,
  getStorageClass,
  isPodTerminal,
  isReservedFor,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  SELECTED_NODE,
  type StorageClass,
  type Stored,
  volumeMismatch,
} from "@flotilla/api";
import { normal, type PendingEvent, warning } from "../shared/events.ts";

/** The next step for one claim. */
export type ClaimStep =
  /** The claim has no class, but the cluster has a default class now. */
  | { kind: "assign-class"; className: string }
  | { kind: "bind"; volume: Stored<PersistentVolume> }
  | { kind: "wait"; event?: PendingEvent }
  /** Annotate the claim for the external provisioner. */
  | { kind: "provision"; provisioner: string; event: PendingEvent }
  /** The claim's volume and its data are lost. */
  | { kind: "lose"; event: PendingEvent }
  /** Our cache is inconsistent, so it must be stale. Retry later. */
  | { kind: "retry"; event: PendingEvent };

export interface ClaimView {
  volumes: readonly Stored<PersistentVolume>[];
  classes: readonly StorageClass[];
  /** Pods that use the claim. */
  pods: readonly Pod[];
}

/** Decides on the next step for a claim. This function is pure. The events have upstream's text. */
export function planClaim(claim: PersistentVolumeClaim, view: ClaimView): ClaimStep {
  if (claim.metadata.annotations?.[BIND_COMPLETED] !== undefined) return planBound(claim, view);
  return claim.spec?.volumeName ? planNamed(claim, view) : planFree(claim, view);
}

/** Plans a claim that has been bound. Its volume must still exist and belong to it. */
function planBound(claim: PersistentVolumeClaim, { volumes }: ClaimView): ClaimStep {
  const name = claim.spec?.volumeName;
  const lost = (message: string, reason = "ClaimLost"): ClaimStep => ({
    kind: "lose",
    event: warning(reason, message),
  });
  if (!name) {
    return lost("Bound claim has lost reference to PersistentVolume. Data on the volume is lost!");
  }
  const volume = volumes.find(({ metadata }) => metadata.name === name);
  if (!volume) {
    return lost("Bound claim has lost its PersistentVolume. Data on the volume is lost!");
  }
  const owner = volume.spec?.claimRef;
  if (owner && owner.uid !== claim.metadata.uid) {
    return lost(
      "Two claims are bound to the same volume, this one is bound incorrectly",
      "ClaimMisbound",
    );
  }
  return { kind: "bind", volume };
}

/** Plans a claim that requests a volume by name. */
function planNamed(claim: PersistentVolumeClaim, { volumes }: ClaimView): ClaimStep {
  const volume = volumes.find(({ metadata }) => metadata.name === claim.spec.volumeName);
  if (!volume) return { kind: "wait" };
  if (isReservedFor(volume, claim)) return { kind: "bind", volume };
  const { name } = volume.metadata;
  if (volume.spec?.claimRef) {
    const event = warning("FailedBinding", `volume "${name}" already bound to a different claim.`);
    return {
      kind: claim.metadata.annotations?.[BOUND_BY_CONTROLLER] === undefined ? "wait" : "retry",
      event,
    };
  }
  const mismatch = volumeMismatch(volume, claim);
  if (mismatch === undefined) return { kind: "bind", volume };
  return {
    kind: "wait",
    event: warning("VolumeMismatch", `Cannot bind to requested volume "${name}": ${mismatch}`),
  };
}

/** Plans a claim that accepts any matching volume. */
function planFree(claim: PersistentVolumeClaim, { volumes, classes, pods }: ClaimView): ClaimStep {
  const className = getStorageClass(claim);
  const storageClass = classes.find(({ metadata }) => metadata.name === className);
  const waits = storageClass?.volumeBindingMode === "WaitForFirstConsumer";
  const volume = findVolumeFor(claim, volumes, { waits });
  if (volume) return { kind: "bind", volume };

  const defaultClass = className === undefined ? findDefaultStorageClass(classes) : undefined;
  if (defaultClass?.metadata.name) {
    return { kind: "assign-class", className: defaultClass.metadata.name };
  }

  if (waits && claim.metadata.annotations?.[SELECTED_NODE] === undefined) {
    return { kind: "wait", event: waitingForConsumer(pods) };
  }
  if (!className) {
    return {
      kind: "wait",
      event: normal(
        "FailedBinding",
        "no persistent volumes available for this claim and no storage class is set",
      ),
    };
  }

  if (storageClass) return planProvision(storageClass);
  return {
    kind: "wait",
    event: warning("ProvisioningFailed", `storageclass.storage.k8s.io "${className}" not found`),
  };
}

function planProvision({ provisioner }: StorageClass): ClaimStep {
  if (provisioner.startsWith("kubernetes.io/")) {
    return {
      kind: "wait",
      event: warning("ProvisioningFailed", `no volume plugin matched name: ${provisioner}`),
    };
  }
  const message =
    `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. ` +
    "If volume creation is delayed, please verify that the provisioner is running and correctly registered.";
  return { kind: "provision", provisioner, event: normal("ExternalProvisioning", message) };
}

function waitingForConsumer(pods: readonly Pod[]): PendingEvent {
  const names = pods
    .filter((pod) => !isPodTerminal(pod) && !pod.spec?.nodeName)
    .map(({ metadata }) => metadata.name);
  if (names.length === 0) {
    return normal(
      "WaitForFirstConsumer",
      "waiting for first consumer to be created before binding",
    );
  }
  return normal(
    "WaitForPodScheduled",
    `waiting for pod${names.length > 1 ? "s" : ""} ${names.join(",")} to be scheduled`,
  );
}
