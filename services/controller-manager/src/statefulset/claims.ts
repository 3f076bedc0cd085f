import {
  isOfType,
  type OwnerReference,
  type PersistentVolumeClaim,
  type Pod,
  Pods,
  type ResourceType,
  type StatefulSet,
  StatefulSets,
} from "@flotilla/api";
import { controllerRef, semanticEqual } from "@flotilla/controller";
import { claimName, isInOrdinalRange, parseOrdinal } from "./identity.ts";

type NamedClaim = PersistentVolumeClaim & { metadata: { name: string } };

/** Returns the claims of one pod, created from the StatefulSet's templates. */
export function buildClaims(set: StatefulSet, pod: Pod): NamedClaim[] {
  const ordinal = parseOrdinal(pod);
  return (set.spec?.volumeClaimTemplates ?? []).map((template) => {
    const labels = { ...template.metadata?.labels, ...set.spec.selector.matchLabels };
    const { creationTimestamp: _, ...metadata } = template.metadata ?? {};
    const claim = {
      ...template,
      metadata: {
        ...metadata,
        name: claimName(template, set, ordinal),
        namespace: set.metadata.namespace,
        labels,
      },
    };
    const { status: __, ...desired } = claim as PersistentVolumeClaim;
    return {
      ...desired,
      metadata: {
        ...desired.metadata,
        ...owners(planClaimOwners(set, pod, desired as PersistentVolumeClaim)),
      },
    };
  }) as NamedClaim[];
}

const owners = (ownerReferences: OwnerReference[] | undefined) =>
  ownerReferences ? { ownerReferences } : {};

/**
 * Returns the owner references that a claim must have according to the retention policy, or
 * undefined if they need no change or must not be changed. A claim is deleted with its owner, which
 * is either the StatefulSet or a surplus pod.
 */
export function planClaimOwners(
  set: StatefulSet,
  pod: Pod,
  claim: PersistentVolumeClaim,
): OwnerReference[] | undefined {
  const existing = claim.metadata.ownerReferences ?? [];
  if (isStale(claim, StatefulSets, set) || isStale(claim, Pods, pod)) return undefined;
  const others = existing.filter(
    (ref) => ref.uid !== set.metadata.uid && ref.uid !== pod.metadata.uid,
  );
  const owner = hasForeignController(set, pod, claim) ? undefined : ownerByPolicy(set, pod);
  const expected = owner ? [owner] : [];
  // The order of the references doesn't matter, so an owner that another client has appended causes
  // no write.
  const owned = existing.filter((ref) => !others.includes(ref));
  return semanticEqual(owned, expected) ? undefined : [...others, ...expected];
}

function ownerByPolicy(set: StatefulSet, pod: Pod): OwnerReference | undefined {
  const { whenDeleted = "Retain", whenScaled = "Retain" } =
    set.spec?.persistentVolumeClaimRetentionPolicy ?? {};
  if (whenScaled === "Delete" && !isInOrdinalRange(set, parseOrdinal(pod))) {
    return controllerRef(Pods, pod);
  }
  return whenDeleted === "Delete" ? controllerRef(StatefulSets, set) : undefined;
}

/**
 * Returns whether something else controls the claim. The retention policy is then not applied to
 * it.
 */
export function hasForeignController(
  set: StatefulSet,
  pod: Pod,
  claim: PersistentVolumeClaim,
): boolean {
  return (claim.metadata.ownerReferences ?? []).some(
    (ref) => ref.controller && ref.uid !== set.metadata.uid && ref.uid !== pod.metadata.uid,
  );
}

/**
 * Returns whether an earlier object with the same name owns the claim. The claim will be deleted
 * with that object, so a new pod must not use it.
 */
export function isStale(
  claim: PersistentVolumeClaim,
  type: ResourceType<unknown>,
  owner: { metadata: { name?: string; uid?: string } },
): boolean {
  const { name, uid } = owner.metadata;
  return (claim.metadata.ownerReferences ?? []).some(
    (ref) => isOfType(ref, type) && ref.name === name && ref.uid !== uid,
  );
}
