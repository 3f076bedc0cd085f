// The changes to manifests that diagnoses propose. kubectl and Kustomize both accept them.
import type { Container, KubeObject } from "@flotilla/api";
import { guessProtocol } from "@flotilla/chaos-experiment";
import type { Workload } from "../model/application.ts";
import type { Patch } from "./diagnosis.ts";

const createPatch = (
  type: Patch["type"],
  [apiVersion, kind]: [string, string],
  { name, namespace }: { name: string; namespace: string },
  spec: object,
): Patch => ({
  type,
  object: { apiVersion, kind, metadata: { name, namespace }, spec } as KubeObject,
});

export const patchWorkload = (workload: Workload, spec: object): Patch =>
  createPatch("strategic", ["apps/v1", workload.kind], workload, spec);

export const patchPods = (workload: Workload, spec: object): Patch =>
  patchWorkload(workload, { template: { spec } });

export const patchContainer = (workload: Workload, { name }: Container, fields: object): Patch =>
  patchPods(workload, { containers: [{ name, ...fields }] });

export const hasClaims = ({ kind, object }: Workload): boolean =>
  kind === "StatefulSet" ||
  (object.spec.template.spec?.volumes ?? []).some((volume) => volume.persistentVolumeClaim);

/**
 * Returns whether a second replica is probably interchangeable with the first. Two copies of a
 * database would pass the check, and each have half of the data.
 */
export const isReplicable = (workload: Workload): boolean =>
  workload.kind === "Deployment" &&
  !hasClaims(workload) &&
  workload.services.every(({ spec }) =>
    spec?.ports?.every((port) => guessProtocol(port) === "http"),
  );

export function addReplica(workload: Workload): Patch[] {
  const { autoscaler, namespace } = workload;
  const patch = patchWorkload(workload, { replicas: 2 });
  if (!autoscaler) return [patch];

  const limits = { minReplicas: 2, maxReplicas: Math.max(2, autoscaler.spec?.maxReplicas ?? 2) };
  const ref = { name: autoscaler.metadata.name, namespace };
  return [
    patch,
    createPatch("strategic", ["autoscaling/v2", "HorizontalPodAutoscaler"], ref, limits),
  ];
}

/** Creates or changes the workload's budget, so that it allows one eviction at a time. */
export function allowOneEviction(workload: Workload): Patch {
  const { budget, namespace, object } = workload;
  const type: [string, string] = ["policy/v1", "PodDisruptionBudget"];
  if (!budget) {
    return createPatch("new", type, workload, {
      maxUnavailable: 1,
      selector: object.spec.selector,
    });
  }

  const ref = { name: budget.metadata.name, namespace };
  return createPatch("strategic", type, ref, { minAvailable: null, maxUnavailable: 1 });
}
