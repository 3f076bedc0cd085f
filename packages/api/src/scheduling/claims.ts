import { getStorageClass, type PersistentVolumeClaim, type Pod } from "../index.ts";
import { isBound, type VolumeCatalog } from "./volume-catalog.ts";

interface ClaimName {
  name: string;
  ephemeral: boolean;
}

/**
 * Returns the names of the claims that a pod uses. Claims of ephemeral volumes are created by a
 * controller.
 */
export function listClaimNames(pod: Pod): ClaimName[] {
  const names: ClaimName[] = [];
  for (const { name, persistentVolumeClaim, ephemeral } of pod.spec?.volumes ?? []) {
    if (persistentVolumeClaim) {
      names.push({ name: persistentVolumeClaim.claimName, ephemeral: false });
    } else if (ephemeral) {
      names.push({ name: `${pod.metadata.name}-${name}`, ephemeral: true });
    }
  }
  return names;
}

export interface PodClaims {
  bound: PersistentVolumeClaim[];
  /** Claims that are bound once the pod has a node. */
  waiting: PersistentVolumeClaim[];
}

/**
 * Thrown when a pod cannot run on any node yet because of its claims. The message is upstream's.
 */
export class UnusableClaimError extends Error {}

/**
 * Returns the pod's claims.
 * @throws UnusableClaimError
 */
export function findClaims(pod: Pod, catalog: VolumeCatalog): PodClaims {
  const claims: PodClaims = { bound: [], waiting: [] };
  let immediate = false;

  for (const { name, ephemeral } of listClaimNames(pod)) {
    const claim = catalog.claim(pod.metadata.namespace!, name);
    if (!claim) {
      throw new UnusableClaimError(
        ephemeral
          ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
          : `persistentvolumeclaim "${name}" not found`,
      );
    }
    if (claim.status?.phase === "Lost") {
      throw new UnusableClaimError(
        `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec?.volumeName ?? ""}"`,
      );
    }
    if (claim.metadata.deletionTimestamp) {
      throw new UnusableClaimError(`persistentvolumeclaim "${name}" is being deleted`);
    }

    if (
      ephemeral &&
      !(claim.metadata.ownerReferences ?? []).some(
        ({ uid, controller }) => controller && uid === pod.metadata.uid,
      )
    ) {
      const { namespace } = pod.metadata;
      throw new UnusableClaimError(
        `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`,
      );
    }

    if (isBound(claim)) {
      claims.bound.push(claim);
    } else if (!claim.spec?.volumeName && waitsForFirstConsumer(claim, catalog)) {
      claims.waiting.push(claim);
    } else {
      immediate = true;
    }
  }

  if (immediate) throw new UnusableClaimError("pod has unbound immediate PersistentVolumeClaims");
  return claims;
}

function waitsForFirstConsumer(claim: PersistentVolumeClaim, catalog: VolumeCatalog): boolean {
  const name = getStorageClass(claim);
  return (
    name !== undefined && catalog.storageClass(name)?.volumeBindingMode === "WaitForFirstConsumer"
  );
}
