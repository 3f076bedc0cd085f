import { selfKey } from "@flotilla/controller";
import { type Needs, startReconciler } from "../context.ts";
import { executeClaimStep, executeVolumeStep } from "./actions.ts";
import { planClaim } from "./claim-plan.ts";
import { BindingSources, claimRefKey } from "./sources.ts";
import { planVolume } from "./volume-plan.ts";
import { BindingWriter } from "./writer.ts";

/** Binds PersistentVolumes to claims, and handles volumes whose claim has been deleted. */
export function startPersistentVolumeController(
  context: Needs<"client" | "informers" | "recorder">,
): void {
  const recorder = context.recorder("persistentvolume-controller");
  const sources = new BindingSources(context);
  const writer = new BindingWriter(context.client, sources.volumeMutations, sources.claimMutations);
  const deps = { writer, recorder };

  const claimLoop = startReconciler(context, sources.informers, {
    name: "pv_binder_claims",
    reconcile: async (key) => {
      const claim = sources.claim(key);
      return claim && executeClaimStep(deps, claim, planClaim(claim, sources.view(key)));
    },
  });

  const volumeLoop = startReconciler(context, sources.informers, {
    name: "pv_binder_volumes",
    reconcile: async (name) => {
      const volume = sources.volume(name);
      if (!volume) return;
      const claim = await sources.findClaim(volume);
      const step = planVolume(volume, claim);
      if (step.kind === "sync-claim") {
        claimLoop.queue.add(claimRefKey(volume));
      } else {
        await executeVolumeStep(deps, volume, claim, step);
      }
    },
  });

  claimLoop.watch(sources.claims, selfKey);
  claimLoop.watch(sources.volumes, (volume) => sources.claimsFor(volume));
  claimLoop.watch(sources.classes, (storageClass) => sources.claimsOfClass(storageClass));
  volumeLoop.watch(sources.volumes, selfKey);
  volumeLoop.watch(sources.claims, (claim) => sources.listVolumes(claim));
}
