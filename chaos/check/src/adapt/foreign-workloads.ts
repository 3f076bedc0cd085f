// Runs Argo's Rollouts and OpenShift's DeploymentConfigs as Deployments, if the manifests don't
// install their controller.
import type { Deployment, HorizontalPodAutoscaler, KubeObject } from "@flotilla/api";
import * as z from "zod";
import { describeObject } from "../copies/relocate.ts";
import type { Change, Draft } from "./draft.ts";

const CONVERTED: Change = {
  action: "Ran as a Deployment",
  meaning:
    "Its rollouts are plain rolling updates, without its own steps, analyses and hooks. A patch names the Deployment, so make the same change in the original.",
};

const limits = z.object({
  maxSurge: z.unknown().optional(),
  maxUnavailable: z.unknown().optional(),
});
const common = {
  replicas: z.unknown().optional(),
  minReadySeconds: z.unknown().optional(),
  selector: z.unknown().optional(),
  template: z.record(z.string(), z.unknown()),
};

const ROLLOUT_STRATEGY = z
  .object({ canary: limits.nullish(), blueGreen: z.unknown().optional() })
  .nullish()
  .transform((strategy) => ({
    // A blue-green rollout starts all new pods before it stops an old one.
    rollingUpdate: strategy?.blueGreen
      ? { maxSurge: "100%", maxUnavailable: 0 }
      : (strategy?.canary ?? {}),
  }));
const ROLLOUT = z.object({ ...common, strategy: ROLLOUT_STRATEGY });

const DEPLOYMENT_CONFIG = z
  .object({
    ...common,
    strategy: z.object({ type: z.string().nullish(), rollingParams: limits.nullish() }).nullish(),
  })
  .transform(({ strategy, selector, ...spec }) => ({
    ...spec,
    selector: {
      matchLabels: selector ?? (spec.template["metadata"] as KubeObject["metadata"])?.labels,
    },
    strategy:
      strategy?.type === "Recreate"
        ? { type: "Recreate" }
        : { rollingUpdate: strategy?.rollingParams ?? {} },
  }));

const SPECS: Record<string, z.ZodType> = {
  "argoproj.io/v1alpha1 Rollout": ROLLOUT,
  "apps.openshift.io/v1 DeploymentConfig": DEPLOYMENT_CONFIG,
  "v1 DeploymentConfig": DEPLOYMENT_CONFIG,
};

/** Converts an object that hasn't been decoded yet, if it is of one of these kinds. */
export function convertWorkload(
  object: KubeObject & { spec?: unknown; status?: unknown },
  draft: Draft,
): void {
  const spec = SPECS[`${object.apiVersion} ${object.kind}`]?.safeParse(object.spec).data;
  if (!spec) return;

  draft.report(CONVERTED, describeObject(object));
  delete object.status;
  Object.assign(object, {
    apiVersion: "apps/v1",
    kind: "Deployment",
    spec: JSON.parse(JSON.stringify(spec)),
  });
}

const REFERENCING_ROLLOUT = z.object({
  spec: z.object({
    replicas: z.int().nullish(),
    strategy: ROLLOUT_STRATEGY,
    workloadRef: z.object({ name: z.string() }),
  }),
});

/**
 * Gives a Deployment the replicas and the strategy of the Rollout that only takes its template, and points the
 * autoscalers of converted workloads to their Deployments.
 */
export function linkConvertedWorkloads(draft: Draft): void {
  const renamed = new Map<string, string>();
  for (const rollout of draft.objects.filter(({ kind }) => kind === "Rollout")) {
    const { namespace, name } = rollout.metadata;
    const { replicas, strategy, workloadRef } =
      REFERENCING_ROLLOUT.safeParse(rollout).data?.spec ?? {};
    const deployment =
      workloadRef && draft.find<Deployment>("Deployment", namespace, workloadRef.name);
    if (!deployment?.spec || draft.hasController(rollout)) continue;

    Object.assign(deployment.spec, { replicas: replicas ?? 1, strategy });
    renamed.set(`${namespace}/${name}`, workloadRef?.name ?? "");
    draft.report(CONVERTED, describeObject(rollout));
    draft.remove(rollout);
  }

  for (const { metadata, spec } of draft.list<HorizontalPodAutoscaler>("HorizontalPodAutoscaler")) {
    const { kind = "", name = "" } = spec?.scaleTargetRef ?? {};
    const isForeign = ["Rollout", "DeploymentConfig"].includes(kind);
    const remains = draft.objects.some((each) => each.kind === kind && each.metadata.name === name);
    if (!spec || !isForeign || remains) continue;
    const target = renamed.get(`${metadata.namespace}/${name}`) ?? name;
    spec.scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: target };
  }
}
