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
  return (pod.spec?.volumes ?? []).flatMap(
    ({ name, persistentVolumeClaim, ephemeral }): ClaimName[] => {
      if (persistentVolumeClaim) {
        return [{ name: persistentVolumeClaim.claimName, ephemeral: false }];
      }
      return ephemeral ? [{ name: `${pod.metadata.name}-${name}`, ephemeral: true }] : [];
    },
  );
}

export interface PodClaims {
  bound: PersistentVolumeClaim[];
  /** Claims that are bound once the pod has a node. */
  waiting: PersistentVolumeClaim[];
}

/** Returns the pod's claims, or upstream's message for why the pod cannot run on any node yet. */
export function findClaims(pod: Pod, catalog: VolumeCatalog): PodClaims | string {
  const claims: PodClaims = { bound: [], waiting: [] };
  let immediate = false;

  for (const { name, ephemeral } of listClaimNames(pod)) {
    const claim = catalog.claim(pod.metadata.namespace!, name);
    if (!claim) {
      return ephemeral
        ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
        : `persistentvolumeclaim "${name}" not found`;
    }
    if (claim.status?.phase === "Lost") {
      return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec?.volumeName ?? ""}"`;
    }
    if (claim.metadata.deletionTimestamp) return `persistentvolumeclaim "${name}" is being deleted`;

    if (
      ephemeral &&
      !(claim.metadata.ownerReferences ?? []).some(
        ({ uid, controller }) => controller && uid === pod.metadata.uid,
      )
    ) {
      const { namespace } = pod.metadata;
      return `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`;
    }

    if (isBound(claim)) {
      claims.bound.push(claim);
    } else if (!claim.spec?.volumeName && waitsForFirstConsumer(claim, catalog)) {
      claims.waiting.push(claim);
    } else {
      immediate = true;
    }
  }

  return immediate ? "pod has unbound immediate PersistentVolumeClaims" : claims;
}

function waitsForFirstConsumer(claim: PersistentVolumeClaim, catalog: VolumeCatalog): boolean {
  const name = getStorageClass(claim);
  return (
    name !== undefined && catalog.storageClass(name)?.volumeBindingMode === "WaitForFirstConsumer"
  );
}
