import type { PersistentVolume, PersistentVolumeClaim } from "@flotilla/api";
import type { EventRecorder } from "@flotilla/client";
import type { Result } from "@flotilla/controller";
import { record } from "../shared/events.ts";
import type { ClaimStep } from "./claim-plan.ts";
import type { VolumeStep } from "./volume-plan.ts";
import type { BindingWriter } from "./writer.ts";

/**
 * Waiting claims and volumes are checked and reported again at this interval, which is upstream's
 * resync period.
 */
const RESYNC: Result = { requeueAfterMs: 15_000 };

interface Deps {
  writer: BindingWriter;
  recorder: EventRecorder;
}

/** Executes a step from `planClaim`. Returns when to requeue the claim. */
export async function executeClaimStep(
  { writer, recorder }: Deps,
  claim: PersistentVolumeClaim,
  step: ClaimStep,
): Promise<Result> {
  switch (step.kind) {
    case "assign-class":
      await writer.assignClass(claim, step.className);
      return undefined;
    case "bind":
      await writer.bind(claim, step.volume);
      return undefined;
    case "wait":
      if (step.event) record(recorder, claim, [step.event]);
      await writer.setClaimStatus(claim, "Pending");
      return RESYNC;
    case "provision":
      await writer.nameProvisioner(claim, step.provisioner);
      record(recorder, claim, [step.event]);
      return RESYNC;
    case "lose":
      if (await writer.setClaimStatus(claim, "Lost")) record(recorder, claim, [step.event]);
      return undefined;
    case "retry":
      record(recorder, claim, [step.event]);
      throw new Error(step.event.message);
  }
}

/**
 * Executes a step from `planVolume`.
 * @param claim the claim to which the volume refers, if it exists
 */
export async function executeVolumeStep(
  { writer, recorder }: Deps,
  volume: PersistentVolume,
  claim: PersistentVolumeClaim | undefined,
  step: Exclude<VolumeStep, { kind: "sync-claim" }>,
): Promise<void> {
  switch (step.kind) {
    case "phase":
      await writer.setPhase(volume, step.phase);
      return;
    case "mismatch":
      record(recorder, volume, [step.onVolume]);
      if (claim) record(recorder, claim, [step.onClaim]);
      return;
    case "unbind":
      return writer.unbind(volume);
    case "keep":
      return;
    case "fail":
      if (await writer.setPhase(volume, "Failed", step.event.message)) {
        record(recorder, volume, [step.event]);
      }
  }
}
