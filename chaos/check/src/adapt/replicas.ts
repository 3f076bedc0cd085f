// Starts Deployments that are scaled to zero, and keeps large ones small enough for a laptop.
import {
  type Deployment,
  type HorizontalPodAutoscaler,
  matchesLabelSelector,
  type PodDisruptionBudget,
} from "@flotilla/api";
import * as z from "zod";
import { describeObject } from "../copies/relocate.ts";
import { readCustom } from "./custom-resources.ts";
import type { Change, Draft } from "./draft.ts";

/** The smallest number at which a default rollout stops an old pod before a new one is ready. */
const MAX_REPLICAS = 4;

const REDUCED: Change = {
  action: `Ran at most ${MAX_REPLICAS} replicas of`,
  meaning:
    "Each pod gets a larger share of the requests. Budgets allow as many evictions as before.",
};

const STARTED: Change = {
  action: "Ran the replicas that something else would start for",
  meaning: "Scaling from zero isn't checked.",
};

const SCALED_OBJECT = z.object({
  kind: z.literal("ScaledObject"),
  spec: z.object({
    scaleTargetRef: z.object({ name: z.string() }),
    minReplicaCount: z.int().default(0),
  }),
});

/** Gives Deployments the minimum of their KEDA ScaledObject, and one replica if nothing else runs. */
export function startScaledDown(draft: Draft): void {
  const isIdle = draft
    .listTemplates()
    .every(({ owner, replicas }) => replicas === 0 || owner.kind?.endsWith("Job"));
  const scalers = draft.objects.filter(({ kind }) => kind === "ScaledObject");

  for (const deployment of draft.list<Deployment>("Deployment")) {
    const { metadata, spec } = deployment;
    const scaler = scalers
      .filter((each) => each.metadata.namespace === metadata.namespace)
      .map((each) => readCustom(each, SCALED_OBJECT)?.spec)
      .find((each) => each?.scaleTargetRef.name === metadata.name);
    const minimum = scaler || isIdle ? Math.max(1, scaler?.minReplicaCount ?? 0) : 0;
    if (!spec || (spec.replicas ?? 1) >= minimum) continue;
    spec.replicas = minimum;
    draft.report(STARTED, describeObject(deployment));
  }
}

export function limitReplicas(draft: Draft): void {
  for (const deployment of draft.list<Deployment>("Deployment")) {
    const { metadata, spec } = deployment;
    if (!spec?.template) continue;
    const inNamespace = (object: { metadata: { namespace?: string } }) =>
      object.metadata.namespace === metadata.namespace;
    const autoscaler = draft
      .list<HorizontalPodAutoscaler>("HorizontalPodAutoscaler")
      .filter(inNamespace)
      .find(
        ({ spec }) =>
          spec?.scaleTargetRef?.kind === "Deployment" && spec.scaleTargetRef.name === metadata.name,
      )?.spec;

    // An autoscaler would change the number of replicas a moment after the copy has started.
    const written = spec.replicas ?? 1;
    const wanted =
      autoscaler && written > 0
        ? Math.min(autoscaler.maxReplicas, Math.max(written, autoscaler.minReplicas ?? 1))
        : written;
    const replicas = Math.min(wanted, MAX_REPLICAS);
    if (replicas !== written) spec.replicas = replicas;
    if (autoscaler) {
      autoscaler.maxReplicas = Math.min(autoscaler.maxReplicas, MAX_REPLICAS);
      autoscaler.minReplicas &&= Math.min(autoscaler.minReplicas, MAX_REPLICAS);
    }
    if (replicas === wanted) continue;

    draft.report(REDUCED, `${describeObject(deployment)} (${wanted})`);
    for (const { spec: budget } of draft
      .list<PodDisruptionBudget>("PodDisruptionBudget")
      .filter(inNamespace)) {
      const applies = matchesLabelSelector(budget?.selector, spec.template.metadata?.labels);
      if (applies && typeof budget?.minAvailable === "number") {
        budget.minAvailable = Math.max(1, budget.minAvailable - (wanted - replicas));
      }
    }
    const { rollingUpdate } = spec.strategy ?? {};
    if (
      typeof rollingUpdate?.maxUnavailable === "number" &&
      rollingUpdate.maxUnavailable < wanted
    ) {
      rollingUpdate.maxUnavailable = Math.min(rollingUpdate.maxUnavailable, replicas - 1);
    }
  }
}
