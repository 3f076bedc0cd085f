import { type Pod, Pods, ResourceClaims } from "@flotilla/api";
import { objectKey, splitKey } from "@flotilla/client";
import { ControllerExpectations, semanticEqual } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { listOwned } from "../shared/indexes.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import { claimFrom, type GeneratedClaim, generatedClaims } from "./plan.ts";
import { type ClaimSources, getOwners, usesClaims } from "./sources.ts";

/**
 * Creates the claims that pods request by templates, and writes the claims' names into the pods'
 * status.
 */
export function startPodLoop(context: Needs<"client" | "recorder">, sources: ClaimSources): void {
  const { client, clock } = context;
  const { pods, claims, templates } = sources;
  const recorder = context.recorder("resource_claim");
  const expectations = new ControllerExpectations(clock);

  const loop = startReconciler(context, [pods, claims, templates], {
    name: "resource_claim_pods",
    workers: 10,
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const pod = pods.lister.get(name, namespace);
      if (!pod) return expectations.forget(key);
      // A claim that was just created may be missing in the cache. Its add event requeues the pod.
      if (!expectations.satisfied(key)) return;
      const generated = generatedClaims(pod, listOwned(claims.lister, pod.metadata));
      if (generated.length === 0) return;
      const resourceClaimStatuses = [];
      for (const { entry, claim } of generated) {
        const resourceClaimName =
          claim?.metadata.name ??
          (isUnneeded(pod, entry.name) ? undefined : await create(key, pod, entry));
        resourceClaimStatuses.push({
          name: entry.name,
          ...(resourceClaimName ? { resourceClaimName } : {}),
        });
      }
      if (semanticEqual(resourceClaimStatuses, pod.status?.resourceClaimStatuses)) return;
      const body = { metadata: { uid: pod.metadata.uid }, status: { resourceClaimStatuses } };
      await tolerateNotFound(
        client.patch(Pods, name, { type: "strategic", body }, { namespace, subresource: "status" }),
      );
    },
  });

  /** Returns the name of the new claim. */
  async function create(key: string, pod: Pod, entry: GeneratedClaim["entry"]): Promise<string> {
    const { name, resourceClaimTemplateName: templateName } = entry;
    const template = templateName && templates.lister.get(templateName, pod.metadata.namespace);
    if (!template) {
      const why = `resource claim template "${templateName}": resourceclaimtemplate.resource.k8s.io "${templateName}" not found`;
      recorder.event(
        pod,
        "Warning",
        "FailedResourceClaimCreation",
        `PodResourceClaim ${name}: ${why}`,
      );
      throw new Error(why);
    }

    expectations.expectCreations(key, 1);
    try {
      const claim = await client.create(ResourceClaims, claimFrom(template, pod, name));
      return claim.metadata.name;
    } catch (error) {
      expectations.creationObserved(key);

      // Upstream's message has the claim's name here, which is still empty.
      const why = `create ResourceClaim : ${(error as Error).message}`;
      recorder.event(
        pod,
        "Warning",
        "FailedResourceClaimCreation",
        `PodResourceClaim ${name}: ${why}`,
      );
      throw error;
    }
  }

  claims.subscribe({
    add: (claim) => {
      for (const owner of getOwners(claim)) expectations.creationObserved(owner);
    },
  });
  loop.watch(pods, (pod) => (usesClaims(pod) ? objectKey(pod.metadata) : undefined));
  loop.watch(claims, getOwners);
  const waiting = (namespace: string | undefined) =>
    pods.lister.list({ namespace }).filter(usesClaims);
  loop.watch(
    templates,
    ({ metadata }) => waiting(metadata.namespace).map((pod) => objectKey(pod.metadata)),
    { on: ["add"] },
  );
}

/**
 * Returns whether the claim has been marked as not needed. The pod's status then lists it without a
 * name.
 */
const isUnneeded = ({ status }: Pod, entry: string): boolean =>
  status?.resourceClaimStatuses?.some(
    ({ name, resourceClaimName }) => name === entry && !resourceClaimName,
  ) ?? false;
