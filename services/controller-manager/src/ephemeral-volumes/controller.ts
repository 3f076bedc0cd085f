import {
  isAlreadyExists,
  isApiError,
  isPodTerminal,
  PersistentVolumeClaims,
  Pods,
} from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { controllerKey, controllerRef, selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { missingClaim } from "./plan.ts";

/**
 * Creates the claims for pod volumes of the type `ephemeral`. The garbage collector deletes them
 * together with the pod.
 */
export function startEphemeralVolumeController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const { client, informers } = context;
  const pods = informers.informer(Pods);
  const claims = informers.informer(PersistentVolumeClaims);
  const recorder = context.recorder("ephemeral_volume");

  const controller = startReconciler(context, [pods, claims], {
    name: "ephemeral_volume",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const pod = pods.lister.get(name, namespace);
      if (!pod || pod.metadata.deletionTimestamp || isPodTerminal(pod)) return;

      const find = (claim: string) => claims.lister.get(claim, namespace);
      for (const volume of pod.spec?.volumes ?? []) {
        try {
          const claim = missingClaim(pod, volume, controllerRef(Pods, pod), find);
          if (claim) await client.create(PersistentVolumeClaims, claim);
        } catch (error) {
          // Our cache was stale. The next reconciliation checks whether the claim belongs to this
          // pod.
          if (isAlreadyExists(error)) continue;
          const prefix = isApiError(error) ? `create PVC ${name}-${volume.name}: ` : "";
          recorder.event(
            pod,
            "Warning",
            "FailedBinding",
            `ephemeral volume ${volume.name}: ${prefix}${(error as Error).message}`,
          );
          throw error;
        }
      }
    },
  });

  controller.watch(pods, (pod) =>
    pod.spec?.volumes?.some(({ ephemeral }) => ephemeral) ? selfKey(pod) : undefined,
  );
  controller.watch(claims, controllerKey(Pods), { on: ["delete"] });
}
