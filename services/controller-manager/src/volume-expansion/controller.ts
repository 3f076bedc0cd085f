import {
  compareQuantity,
  type PersistentVolumeClaim,
  PersistentVolumeClaims,
  parseQuantity,
  storageRequest,
} from "@flotilla/api";
import { splitKey } from "@flotilla/client";
import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";

/**
 * Records an event on bound claims that request more storage and wait for an external resizer,
 * which watches them itself. This controller cannot expand any volumes.
 */
export function startVolumeExpander(context: Needs<"informers" | "recorder">): void {
  const { informers } = context;
  const recorder = context.recorder("volume_expand");
  const claims = informers.informer(PersistentVolumeClaims);
  const controller = startReconciler(context, [claims], {
    name: "volume_expand",
    reconcile: async (key) => {
      const { name, namespace } = splitKey(key);
      const claim = claims.lister.get(name, namespace);
      if (!claim || !needsExpansion(claim)) return;
      recorder.event(
        claim,
        "Normal",
        "ExternalExpanding",
        "waiting for an external controller to expand this PVC",
      );
    },
  });
  controller.watch(claims, selfKey, {
    on: ["update"],
    changed: (claim, old) => storageRequest(claim) !== storageRequest(old),
  });
}

function needsExpansion(claim: PersistentVolumeClaim): boolean {
  if (claim.status?.phase !== "Bound") return false;
  return (
    compareQuantity(
      parseQuantity(storageRequest(claim)),
      parseQuantity(claim.status.capacity?.["storage"] ?? "0"),
    ) > 0
  );
}
