import {
  isOfType,
  type Pod,
  Pods,
  type ResourceClaim,
  type ResourceClaimTemplate,
} from "@flotilla/api";
import { type Informer, objectKey } from "@flotilla/client";
import { listClaimNames } from "./plan.ts";

/** What both loops read. */
export interface ClaimSources {
  /** Has the index "resourceClaim", with the keys of `namedClaims`. */
  pods: Informer<Pod>;
  /** Has the `controllerIndex`. */
  claims: Informer<ResourceClaim>;
  templates: Informer<ResourceClaimTemplate>;
}

/** Returns whether the pod uses claims, so that its changes concern this controller. */
export const usesClaims = ({ spec, status }: Pod): boolean =>
  (spec?.resourceClaims?.length ?? 0) > 0 || status?.extendedResourceClaimStatus !== undefined;

/** Returns the keys of the pods for which a claim was created. */
export const getOwners = ({ metadata }: ResourceClaim): string[] =>
  (metadata.ownerReferences ?? [])
    .filter((owner) => isOfType(owner, Pods))
    .map(({ name }) => `${metadata.namespace}/${name}`);

/** Returns the keys of the claims that a pod refers to. */
export const namedClaims = (pod: Pod): string[] =>
  listClaimNames(pod).map((name) => `${pod.metadata.namespace}/${name}`);

/** Returns the keys of the claims that a pod uses or that were created for it. */
export function claimKeysForPod({ claims }: ClaimSources, pod: Pod): string[] {
  const { namespace, uid } = pod.metadata;
  const related = claims.lister.list({ namespace }).filter(({ metadata, status }) => {
    const uses = status?.reservedFor?.some((user) => user.uid === uid);
    return uses || metadata.ownerReferences?.some((owner) => owner.uid === uid);
  });
  return [...related.map(({ metadata }) => objectKey(metadata)), ...namedClaims(pod)];
}
