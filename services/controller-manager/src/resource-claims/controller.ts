import { Pods, ResourceClaims, ResourceClaimTemplates } from "@flotilla/api";
import type { Needs } from "../context.ts";
import { controllerIndex } from "../shared/indexes.ts";
import { startClaimLoop } from "./claim-loop.ts";
import { startPodLoop } from "./pod-loop.ts";
import { namedClaims } from "./sources.ts";

/**
 * Creates the ResourceClaims that pods request by templates, and releases claims whose pods are
 * terminal (KEP-4381). One reconciler handles the pods and another the claims.
 */
export function startResourceClaimController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { informers } = context;
  const sources = {
    pods: informers.informer(Pods, { indexers: { resourceClaim: namedClaims } }),
    claims: informers.informer(ResourceClaims, { indexers: controllerIndex }),
    templates: informers.informer(ResourceClaimTemplates),
  };
  startPodLoop(context, sources);
  startClaimLoop(context, sources);
}
