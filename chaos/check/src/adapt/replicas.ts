// Starts Deployments that are scaled to zero, and keeps large ones small enough for a laptop.
import {
  type Deployment,
  type HorizontalPodAutoscaler,
  type KubeObject,
  matchesLabelSelector,
  type PodDisruptionBudget,
} from "@flotilla/api";
import * as z from "zod";
import { describeObject } from "../copies/relocate.ts";
import { UNSET_REPLICAS_ANNOTATION } from "../model/upgrade.ts";
import { readCustom } from "./custom-resources.ts";
import type { Change, Draft } from "./draft.ts";

/** The smallest number at which a default rollout stops an old pod before a new one is ready. */
const MAX_REPLICAS = 4;

const REDUCED: Change = {
  action: `Ran at most ${MAX_REPLICAS} replicas of`,
  meaning:
    "Each pod gets a larger share of the requests. A budget still allows none, some or all to be evicted. Whether all replicas fit into a quota isn't checked.",
};

/** Systems with a quorum are rarely larger, and wouldn't start with fewer members than they expect. */
const MAX_OTHER_REPLICAS = 9;

const OTHERS_REDUCED: Change = {
  action: `Ran at most ${MAX_OTHER_REPLICAS} replicas of`,
  meaning: "Its pods may not start if their configuration lists the others.",
};

const RAISED: Change = {
  action: "Started with the autoscaler's minimum of replicas for",
  meaning: "The moment before the autoscaler has scaled it isn't checked.",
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

/** Returns a number of pods that is none, some or all of `replicas`, as `count` is of `wanted`. */
const scaleCount = (count: number, wanted: number, replicas: number): number =>
  count >= wanted ? replicas : Math.max(0, Math.min(count, replicas - 1));

function scaleBudget(
  spec: NonNullable<PodDisruptionBudget["spec"]>,
  wanted: number,
  replicas: number,
): void {
  // The disruption controller rounds percentages up.
  const toCount = (value: number | string) =>
    typeof value === "number" ? value : Math.ceil((Number.parseFloat(value) * wanted) / 100);
  const allowed =
    spec.maxUnavailable === undefined
      ? wanted - toCount(spec.minAvailable ?? 0)
      : toCount(spec.maxUnavailable);
  delete spec.minAvailable;
  spec.maxUnavailable = scaleCount(allowed, wanted, replicas);
}

/** Adjusts the budgets of a workload whose replicas have been reduced from `wanted`. */
function scaleBudgets({ metadata, spec }: Deployment, wanted: number, draft: Draft): void {
  for (const budget of draft.list<PodDisruptionBudget>("PodDisruptionBudget")) {
    const isOwn =
      budget.metadata.namespace === metadata.namespace &&
      matchesLabelSelector(budget.spec?.selector, spec.template.metadata?.labels);
    if (isOwn && budget.spec) scaleBudget(budget.spec, wanted, spec.replicas ?? 1);
  }
}

function limitDeployment(deployment: Deployment, draft: Draft): void {
  const { metadata, spec } = deployment;
  const listOwn = <T extends KubeObject>(kind: string) =>
    draft.list<T>(kind).filter((each) => each.metadata.namespace === metadata.namespace);
  const autoscaler = listOwn<HorizontalPodAutoscaler>("HorizontalPodAutoscaler")
    .map((each) => each.spec)
    .find(
      (each) =>
        each?.scaleTargetRef?.kind === "Deployment" && each.scaleTargetRef.name === metadata.name,
    );

  // An autoscaler would change the number of replicas a moment after the copy has started.
  const written = spec.replicas ?? 1;
  const { minReplicas = 1, maxReplicas = written } = (written > 0 && autoscaler) || {
    minReplicas: 0,
  };
  const wanted = Math.min(maxReplicas, Math.max(written, minReplicas));
  const replicas = Math.min(wanted, MAX_REPLICAS);
  if (replicas !== written) {
    if (spec.replicas === undefined) {
      metadata.annotations = { ...metadata.annotations, [UNSET_REPLICAS_ANNOTATION]: "true" };
    }
    spec.replicas = replicas;
  }
  if (replicas > written) draft.report(RAISED, describeObject(deployment));
  if (maxReplicas <= MAX_REPLICAS) return;

  draft.report(
    REDUCED,
    `${describeObject(deployment)} (${autoscaler ? `up to ${maxReplicas}` : wanted})`,
  );
  if (autoscaler) {
    autoscaler.maxReplicas = MAX_REPLICAS;
    autoscaler.minReplicas &&= Math.min(minReplicas, MAX_REPLICAS);
  }
  if (replicas === wanted) return;

  scaleBudgets(deployment, wanted, draft);
  const { rollingUpdate } = spec.strategy ?? {};
  if (typeof rollingUpdate?.maxUnavailable === "number") {
    rollingUpdate.maxUnavailable = scaleCount(rollingUpdate.maxUnavailable, wanted, replicas);
  }
}

export function limitReplicas(draft: Draft): void {
  for (const deployment of draft.list<Deployment>("Deployment")) {
    if (deployment.spec?.template) limitDeployment(deployment, draft);
  }
  for (const { owner, replicas } of draft.listTemplates()) {
    if (replicas <= MAX_OTHER_REPLICAS) continue;
    const workload = owner as Deployment;
    workload.spec.replicas = MAX_OTHER_REPLICAS;
    scaleBudgets(workload, replicas, draft);
    draft.report(OTHERS_REDUCED, `${describeObject(owner)} (${replicas})`);
  }
}
