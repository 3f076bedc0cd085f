import {
  CLAIM_PROTECTION,
  getControllerRef,
  isOfType,
  isPodTerminal,
  type Pod,
  Pods,
  type ResourceClaim,
  type ResourceClaimTemplate,
} from "@flotilla/api";
import { controllerRef } from "@flotilla/controller";

/**
 * Annotation on a claim that was created for a pod. It contains the name by which the pod refers to
 * the claim.
 */
export const POD_CLAIM_NAME = "resource.kubernetes.io/pod-claim-name";

type Entry = NonNullable<NonNullable<Pod["spec"]>["resourceClaims"]>[number];

/** A pod's reference to a template, with the claim that was created from it, if there is one. */
export interface GeneratedClaim {
  entry: Entry;
  claim: ResourceClaim | undefined;
}

/**
 * Returns the claims that a pod needs from templates, including those that already exist. A
 * terminal or terminating pod needs none.
 */
export function generatedClaims(pod: Pod, owned: readonly ResourceClaim[]): GeneratedClaim[] {
  if (pod.metadata.deletionTimestamp || isPodTerminal(pod)) return [];
  return (pod.spec?.resourceClaims ?? [])
    .filter(({ resourceClaimTemplateName }) => resourceClaimTemplateName)
    .map((entry) => ({
      entry,
      claim: owned.find(({ metadata }) => metadata.annotations?.[POD_CLAIM_NAME] === entry.name),
    }));
}

/**
 * Builds the claim that a pod requests by a template.
 * @param name the name by which the pod refers to it
 */
export function claimFrom({ spec }: ResourceClaimTemplate, pod: Pod, name: string): ResourceClaim {
  const { labels, annotations } = spec.metadata ?? {};
  // As upstream, the claim doesn't block foreground deletion of its pod.
  const { blockOwnerDeletion: _, ...owner } = controllerRef(Pods, pod);
  const metadata = {
    generateName: `${pod.metadata.name}-${name}-`,
    namespace: pod.metadata.namespace,
    labels,
    annotations: { ...annotations, [POD_CLAIM_NAME]: name },
    ownerReferences: [owner],
  };
  return { metadata, spec: spec.spec };
}

/** Returns the names of the claims that a pod refers to, as far as they are known yet. */
export function listClaimNames({ spec, status }: Pod): string[] {
  const generated = (entry: string) =>
    status?.resourceClaimStatuses?.find(({ name }) => name === entry)?.resourceClaimName;
  return (spec?.resourceClaims ?? [])
    .map(({ name, resourceClaimName }) => resourceClaimName ?? generated(name))
    .filter((name) => name !== undefined && name !== null);
}

/**
 * Returns the claim with the pod among its users, or undefined if it is there already or can't be
 * added. Usually the scheduler does this, but it never sees a pod that was created with a node's
 * name, and the kubelet doesn't start a pod that isn't a user.
 */
export function withUser(claim: ResourceClaim, pod: Pod): ResourceClaim | undefined {
  const { name = "", uid = "", deletionTimestamp } = pod.metadata;
  if (!pod.spec?.nodeName || deletionTimestamp || isPodTerminal(pod)) return undefined;
  const isShared = pod.spec.resourceClaims?.some(
    ({ resourceClaimName }) => resourceClaimName === claim.metadata.name,
  );
  if (!isShared && getControllerRef(claim)?.uid !== uid) return undefined;
  const { allocation, reservedFor = [] } = claim.status ?? {};
  if (
    !allocation ||
    claim.metadata.deletionTimestamp ||
    reservedFor.some((user) => user.uid === uid)
  ) {
    return undefined;
  }
  return {
    ...claim,
    status: { ...claim.status, reservedFor: [...reservedFor, { resource: "pods", name, uid }] },
  };
}

/**
 * Returns whether a pod will never run again. One that is deleted before it has a node gets no
 * final phase from a kubelet.
 */
const isDone = (pod: Pod): boolean =>
  isPodTerminal(pod) || (pod.metadata.deletionTimestamp !== undefined && !pod.spec?.nodeName);

export type ResourceClaimStep =
  { kind: "none" } | { kind: "delete" } | { kind: "status" | "metadata"; claim: ResourceClaim };

/**
 * Returns the claim without the finalizer that protects its devices. This may only be written when
 * the claim has just lost its devices or is being deleted: the scheduler sets the finalizer before
 * it allocates devices.
 */
export function withoutProtection(claim: ResourceClaim): ResourceClaim {
  const finalizers = (claim.metadata.finalizers ?? []).filter((one) => one !== CLAIM_PROTECTION);
  return { ...claim, metadata: { ...claim.metadata, finalizers } };
}

/**
 * Decides what to do with a claim. Terminal pods are removed from reservedFor, a claim without
 * consumers is deallocated, and a claim that was created for a pod is deleted when that pod is
 * terminal. This function is pure.
 */
export function planResourceClaim(
  claim: ResourceClaim,
  findPod: (name: string) => Pod | undefined,
): ResourceClaimStep {
  const { metadata, status } = claim;

  const isUser = ({
    apiGroup,
    resource,
    name,
    uid,
  }: NonNullable<NonNullable<typeof status>["reservedFor"]>[number]) => {
    if (apiGroup || resource !== "pods") return true;
    const pod = findPod(name);
    return pod?.metadata.uid === uid && !isDone(pod);
  };

  const before = status?.reservedFor ?? [];
  const reservedFor = before.filter(isUser);
  const held = metadata.finalizers?.includes(CLAIM_PROTECTION) === true;

  if (
    reservedFor.length < before.length ||
    (held && status?.allocation && before.length === 0 && metadata.deletionTimestamp)
  ) {
    const { allocation, ...rest } = status ?? {};
    // Without the finalizer, the devices were not allocated by the scheduler, so it is not up to us
    // to deallocate them.
    const keepsAllocation = reservedFor.length > 0 || !held;
    return {
      kind: "status",
      claim: {
        ...claim,
        status: { ...rest, ...(keepsAllocation ? { allocation } : {}), reservedFor },
      },
    };
  }

  if (held && metadata.deletionTimestamp && !status?.allocation) {
    return { kind: "metadata", claim: withoutProtection(claim) };
  }

  const owner = getControllerRef(claim);
  const pod = owner && isOfType(owner, Pods) ? findPod(owner.name) : undefined;
  const ownerDone = pod !== undefined && pod.metadata.uid === owner?.uid && isDone(pod);
  return ownerDone && !metadata.deletionTimestamp ? { kind: "delete" } : { kind: "none" };
}
