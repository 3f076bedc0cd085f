import { ignoreNotFound, type Pod, Pods, type ResourceClaim, ResourceClaims } from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFound, tolerateNotFoundOrConflict } from "../shared/tolerate-errors.ts";
import { planResourceClaim, withoutProtection, withUser } from "./plan.ts";
import { type ClaimSources, claimKeysForPod, usesClaims } from "./sources.ts";

/**
 * Releases claims whose pods are terminal, and deletes those that were created for such a pod.
 * Reserves claims for pods that have bypassed the scheduler.
 */
export function startClaimLoop(context: Needs<"client">, sources: ClaimSources): void {
  const { client } = context;
  const { pods, claims } = sources;

  const loop = startReconciler(context, [pods, claims], {
    name: "resource_claims",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const claim = claims.lister.get(name, namespace);
      if (!claim) return;
      const users = await uncachedConsumers(claim);
      const step = planResourceClaim(
        claim,
        (pod) => users.get(pod) ?? pods.lister.get(pod, namespace),
      );
      if (step.kind === "none") {
        await reserve(claim, key);
      } else if (step.kind === "status") {
        await tolerateNotFound(writeConsumers(step.claim));
      } else if (step.kind === "metadata") {
        await tolerateNotFound(client.update(ResourceClaims, step.claim));
      } else if (step.kind === "delete") {
        await tolerateNotFound(
          client.delete(ResourceClaims, name, {
            namespace,
            preconditions: { uid: claim.metadata.uid },
          }),
        );
      }
    },
  });

  /**
   * Adds one consumer that the claim lacks. The write leads to another reconciliation, which adds
   * the next one.
   */
  async function reserve(claim: ResourceClaim, key: string): Promise<void> {
    const [reserved] = pods.lister
      .byIndex("resourceClaim", key)
      .map((pod) => withUser(claim, pod))
      .filter((user) => user !== undefined);
    if (reserved) await tolerateNotFoundOrConflict(client.updateStatus(ResourceClaims, reserved));
  }

  async function writeConsumers(claim: ResourceClaim): Promise<void> {
    const written = await client.updateStatus(ResourceClaims, claim);
    if (!written.status?.allocation) {
      await client.update(ResourceClaims, withoutProtection(written));
    }
  }

  /**
   * Returns the pods for which a claim is reserved and which our cache lacks. The scheduler
   * reserves a claim for a pod that was just created, so the cache may not have it yet. Another pod
   * would get its devices if the reservation were removed now.
   */
  async function uncachedConsumers({
    metadata: { namespace },
    status,
  }: ResourceClaim): Promise<Map<string, Pod>> {
    const users = new Map<string, Pod>();
    for (const { apiGroup, resource, name, uid } of status?.reservedFor ?? []) {
      if (
        apiGroup ||
        resource !== "pods" ||
        pods.lister.get(name, namespace)?.metadata.uid === uid
      ) {
        continue;
      }
      const live = await client.get(Pods, name, { namespace }).catch(ignoreNotFound);
      if (live) users.set(name, live);
    }
    return users;
  }

  loop.watch(claims, selfKey);
  loop.watch(pods, (pod) => (usesClaims(pod) ? claimKeysForPod(sources, pod) : undefined));
}
