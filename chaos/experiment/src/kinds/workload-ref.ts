import {
  DaemonSets,
  type Deployment,
  Deployments,
  type Pod,
  type ResourceType,
  StatefulSets,
} from "@flotilla/api";

export const WORKLOAD_KINDS = ["Deployment", "StatefulSet", "DaemonSet"] as const;
export type WorkloadKind = (typeof WORKLOAD_KINDS)[number];

export interface WorkloadRef {
  kind: WorkloadKind;
  namespace: string;
  name: string;
}

const TYPES = { Deployment: Deployments, StatefulSet: StatefulSets, DaemonSet: DaemonSets };

/**
 * Returns the resource type of a kind of workload. All three kinds have a Deployment's `selector`
 * and `template`.
 */
export const getWorkloadType = (kind: WorkloadKind) => TYPES[kind] as ResourceType<Deployment>;

export const isWorkloadKind = (kind: string | undefined): kind is WorkloadKind =>
  WORKLOAD_KINDS.some((each) => each === kind);

/** Formats a workload as kubectl does: "deployment/web". */
export const formatWorkload = ({ kind, name }: WorkloadRef): string =>
  `${kind.toLowerCase()}/${name}`;

export const isSameWorkload = (a: WorkloadRef, b: WorkloadRef | undefined): boolean =>
  a.kind === b?.kind && a.namespace === b.namespace && a.name === b.name;

/**
 * Returns the workload that owns a pod. A Deployment names its ReplicaSets after itself and their
 * `pod-template-hash`.
 */
export function findWorkload({ metadata }: Pod): WorkloadRef | undefined {
  const { namespace = "", labels = {}, ownerReferences = [] } = metadata;
  const { kind, name = "" } = ownerReferences.find(({ controller }) => controller) ?? {};
  if (isWorkloadKind(kind)) return { kind, namespace, name };

  const suffix = `-${labels["pod-template-hash"]}`;
  if (kind !== "ReplicaSet" || !name.endsWith(suffix)) return undefined;
  return { kind: "Deployment", namespace, name: name.slice(0, -suffix.length) };
}
