import {
  type Pod,
  type PodTemplateSpec,
  type StatefulSet,
  StatefulSets,
  type Stored,
} from "@flotilla/api";
import { assert } from "@flotilla/base";
import { controllerRef } from "@flotilla/controller";
import { podFromTemplate } from "../shared/pod-control.ts";

export const REVISION_LABEL = "controller-revision-hash";
const NAME_LABEL = "statefulset.kubernetes.io/pod-name";
const INDEX_LABEL = "apps.kubernetes.io/pod-index";

/**
 * Returns the ordinal at the end of a pod's name, or -1 if it has none and thus belongs to no
 * StatefulSet.
 */
export function parseOrdinal(pod: Pod): number {
  const digits = /-(\d+)$/.exec(pod.metadata.name ?? "")?.[1];
  return digits === undefined || Number(digits) > 2 ** 31 - 1 ? -1 : Number(digits);
}

export const isMember = (set: StatefulSet, pod: Stored<Pod>): boolean =>
  parseOrdinal(pod) >= 0 && pod.metadata.name.replace(/-\d+$/, "") === set.metadata.name;

export const startOrdinal = (set: StatefulSet): number => set.spec?.ordinals?.start ?? 0;

/** Returns whether the StatefulSet should have a pod with this ordinal. */
export function isInOrdinalRange(set: StatefulSet, ordinal: number): boolean {
  const start = startOrdinal(set);
  return ordinal >= start && ordinal < start + (set.spec?.replicas ?? 1);
}

export const getRevision = (pod: Pod): string => pod.metadata.labels?.[REVISION_LABEL] ?? "";

export const claimName = (
  template: { metadata?: { name?: string } },
  set: StatefulSet,
  ordinal: number,
): string => `${template.metadata?.name}-${set.metadata.name}-${ordinal}`;

/** Creates the pod with this ordinal from a revision's template. */
export function statefulPod(
  set: StatefulSet,
  ordinal: number,
  revision: { name: string; template: PodTemplateSpec },
): Pod {
  const pod = podFromTemplate(revision.template, set.metadata, controllerRef(StatefulSets, set));
  pod.metadata.name = `${set.metadata.name}-${ordinal}`;
  pod.metadata.labels = { ...pod.metadata.labels, [REVISION_LABEL]: revision.name };
  const { serviceName } = set.spec;
  pod.spec = {
    ...pod.spec,
    hostname: pod.metadata.name,
    ...(serviceName ? { subdomain: serviceName } : {}),
  };
  return withIdentity(set, pod);
}

/**
 * Returns the pod with the labels and volumes that belong to its ordinal. If it has them already,
 * the same object is returned.
 */
export function withIdentity(set: StatefulSet, pod: Pod): Pod {
  const ordinal = parseOrdinal(pod);
  const { name } = pod.metadata;
  assert(name, "a StatefulSet's pod is named after its ordinal");

  const templates = set.spec?.volumeClaimTemplates ?? [];
  const volumes = pod.spec?.volumes ?? [];
  const mounted = templates.every((t) =>
    volumes.some(
      (v) =>
        v.name === t.metadata?.name &&
        v.persistentVolumeClaim?.claimName === claimName(t, set, ordinal),
    ),
  );
  if (mounted && pod.metadata.labels?.[NAME_LABEL] === name) return pod;

  const claims = templates.map((t) => ({
    name: t.metadata!.name!,
    persistentVolumeClaim: { claimName: claimName(t, set, ordinal) },
  }));
  const others = volumes.filter((v) => !claims.some((c) => c.name === v.name));
  const labels = { ...pod.metadata.labels, [NAME_LABEL]: name, [INDEX_LABEL]: String(ordinal) };
  const all = [...claims, ...others];

  return {
    ...pod,
    metadata: { ...pod.metadata, labels },
    spec: { ...pod.spec, ...(all.length > 0 ? { volumes: all } : {}) },
  };
}
