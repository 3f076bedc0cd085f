import {
  getApiVersion,
  getControllerRef,
  type KubeObject,
  type OwnerReference,
  type ResourceType,
} from "@flotilla/api";

/**
 * Creates the owner reference that a controller sets on the objects it creates
 * (metav1.NewControllerRef).
 */
export function controllerRef(
  type: ResourceType<unknown>,
  owner: { metadata: { name?: string; uid?: string } },
): OwnerReference {
  return {
    apiVersion: getApiVersion(type),
    kind: type.kind,
    name: owner.metadata.name ?? "",
    uid: owner.metadata.uid ?? "",
    controller: true,
    blockOwnerDeletion: true,
  };
}

export interface Claims<T> {
  /** Objects that the controller owns and whose labels still match. */
  owned: T[];
  /** Matching objects without a controller, which are to be adopted. */
  adopt: T[];
  /**
   * Objects that the controller owns but whose labels no longer match, which are to be released.
   */
  release: T[];
}

/**
 * Decides which objects a controller owns, may adopt and must release (upstream's
 * ControllerRefManager). A controller that is being deleted neither adopts nor releases anything.
 */
export function planClaims<T extends { metadata: KubeObject["metadata"] }>(
  owner: { metadata: KubeObject["metadata"] },
  matches: (labels: Record<string, string> | undefined) => boolean,
  candidates: T[],
): Claims<T> {
  const claims: Claims<T> = { owned: [], adopt: [], release: [] };
  const ownerTerminating = owner.metadata.deletionTimestamp !== undefined;
  for (const object of candidates) {
    const controller = getControllerRef(object);
    const fits = matches(object.metadata.labels);
    if (controller) {
      if (controller.uid !== owner.metadata.uid) continue;
      if (fits) {
        claims.owned.push(object);
      } else if (!ownerTerminating) {
        claims.release.push(object);
      }
    } else if (fits && !ownerTerminating && object.metadata.deletionTimestamp === undefined) {
      claims.adopt.push(object);
    }
  }
  return claims;
}

/**
 * Returns the patch that adds an owner reference to an object. The patch contains the object's uid,
 * so that the API server rejects it if another object has taken the same name.
 */
export function adoptPatch(object: { metadata: { uid?: string } }, ref: OwnerReference): object {
  return { metadata: { uid: object.metadata.uid, ownerReferences: [ref] } };
}

export function releasePatch(object: { metadata: { uid?: string } }, ownerUid: string): object {
  return {
    metadata: { uid: object.metadata.uid, ownerReferences: [{ $patch: "delete", uid: ownerUid }] },
  };
}
