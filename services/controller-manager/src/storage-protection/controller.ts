import {
  CLAIM_FINALIZER,
  type KubeObject,
  type PersistentVolume,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  PersistentVolumes,
  Pods,
  VolumeAttributesClasses,
} from "@flotilla/api";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { tolerateNotFound } from "../shared/tolerate-errors.ts";
import {
  ATTRIBUTES_FINALIZER,
  getAttributesClassNames,
  listClaims,
  planFinalizers,
  usesClaim,
  VOLUME_FINALIZER,
} from "./protection.ts";

/**
 * Removes the finalizer of deleted claims, which admission has set, as soon as no pod uses them.
 */
export function startClaimProtection(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const claims = informers.informer(PersistentVolumeClaims);
  const pods = informers.informer(Pods);

  const controller = startReconciler(context, [claims, pods], {
    name: "pvc_protection",
    reconcile: async (key) => {
      const [namespace, name] = key.split("/") as [string, string];
      const claim = claims.lister.get(name, namespace);
      if (!claim) return;

      const inUse = pods.lister.list({ namespace }).some((pod) => usesClaim(pod, name));
      const finalizers = planFinalizers(claim, CLAIM_FINALIZER, inUse);
      if (!finalizers) return;
      if (claim.metadata.deletionTimestamp) {
        // Our cache may not contain a pod that was just created.
        const { items } = await client.list(Pods, { namespace });
        if (items.some((pod) => usesClaim(pod, name))) return;
      }

      await tolerateNotFound(
        client.update(PersistentVolumeClaims, {
          ...claim,
          metadata: { ...claim.metadata, finalizers },
        }),
      );
    },
  });

  controller.watch(claims, keyIfDeletedOrMissing(CLAIM_FINALIZER));
  controller.watch(
    pods,
    (pod) => listClaims(pod).map((name) => `${pod.metadata.namespace}/${name}`),
    { on: ["update", "delete"] },
  );
}

/** Removes the finalizer of deleted volumes as soon as they are not bound to a claim. */
export function startVolumeProtection(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const volumes = informers.informer(PersistentVolumes);
  const controller = startReconciler(context, [volumes], {
    name: "pv_protection",
    reconcile: async (name) => {
      const volume = volumes.lister.get(name);
      const finalizers =
        volume && planFinalizers(volume, VOLUME_FINALIZER, volume.status?.phase === "Bound");
      if (!finalizers) return;
      await tolerateNotFound(
        client.update(PersistentVolumes, {
          ...volume,
          metadata: { ...volume.metadata, finalizers },
        }),
      );
    },
  });
  controller.watch(volumes, keyIfDeletedOrMissing(VOLUME_FINALIZER));
}

/**
 * Removes the finalizer of deleted VolumeAttributesClasses as soon as no claim or volume refers to
 * them.
 */
export function startAttributesClassProtection(context: Needs<"client" | "informers">): void {
  const { client, informers } = context;
  const classes = informers.informer(VolumeAttributesClasses);
  const claims = informers.informer(PersistentVolumeClaims);
  const volumes = informers.informer(PersistentVolumes);

  const controller = startReconciler(context, [classes, claims, volumes], {
    name: "volumeattributesclass_protection",
    reconcile: async (name) => {
      const found = classes.lister.get(name);
      const inUse = [...claims.lister.list(), ...volumes.lister.list()].some((user) =>
        getAttributesClassNames(user).includes(name),
      );
      const finalizers = found && planFinalizers(found, ATTRIBUTES_FINALIZER, inUse);
      if (!finalizers) return;

      await tolerateNotFound(
        client.update(VolumeAttributesClasses, {
          ...found,
          metadata: { ...found.metadata, finalizers },
        }),
      );
    },
  });

  controller.watch(classes, keyIfDeletedOrMissing(ATTRIBUTES_FINALIZER));
  const enqueueClasses = (user: PersistentVolumeClaim | PersistentVolume) => {
    for (const name of getAttributesClassNames(user)) controller.queue.add(name);
  };
  claims.subscribe({ update: (_, old) => enqueueClasses(old), delete: enqueueClasses });
  volumes.subscribe({ update: (_, old) => enqueueClasses(old), delete: enqueueClasses });
}

function keyIfDeletedOrMissing(finalizer: string) {
  return (object: Pick<KubeObject, "metadata">) =>
    object.metadata.deletionTimestamp || !object.metadata.finalizers?.includes(finalizer)
      ? selfKey(object)
      : undefined;
}
