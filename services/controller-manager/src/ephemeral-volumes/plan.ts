import type { OwnerReference, PersistentVolumeClaim, Pod } from "@flotilla/api";

type Volume = NonNullable<NonNullable<Pod["spec"]>["volumes"]>[number];

/**
 * Returns the claim that must be created for a volume of a pod, or undefined if the volume needs
 * none or has one already.
 * @throws Error if a claim with the needed name belongs to something else
 */
export function missingClaim(
  pod: Pod,
  { name: volume, ephemeral }: Volume,
  owner: OwnerReference,
  find: (name: string) => PersistentVolumeClaim | undefined,
): PersistentVolumeClaim | undefined {
  const template = ephemeral?.volumeClaimTemplate;
  if (!template) return undefined;
  const { namespace, uid } = pod.metadata;
  const name = `${pod.metadata.name}-${volume}`;
  const existing = find(name);
  if (!existing) {
    const { labels, annotations } = template.metadata ?? {};
    return {
      metadata: { name, namespace, labels, annotations, ownerReferences: [owner] },
      spec: template.spec,
    };
  }
  if (existing.metadata.ownerReferences?.some((one) => one.controller && one.uid === uid)) {
    return undefined;
  }
  throw new Error(
    `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.metadata.name} (pod is not owner)`,
  );
}
