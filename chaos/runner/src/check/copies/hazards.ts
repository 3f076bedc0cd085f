// Finds what a namespace doesn't confine, so that a copy could affect the rest of a cluster. Pure.
import {
  type ClusterRole,
  type ClusterRoleBinding,
  isObject,
  type KubeObject,
  type PodSpec,
  type StatefulSet,
} from "@flotilla/api";
import { describeObject } from "./relocate.ts";

const SHARED_VOLUMES = ["hostPath", "nfs", "iscsi", "cephfs", "fc", "rbd"];
const INTERCEPTS_REQUESTS = /WebhookConfiguration$|AdmissionPolicyBinding$|^APIService$/;
const READ_VERBS = ["get", "list", "watch"];
const READ_ONLY_ROLES = ["view", "system:auth-delegator"];

function findPodSpec(value: unknown): Partial<PodSpec> {
  if (!isObject(value)) return {};
  if (Array.isArray(value["containers"])) return value as object as PodSpec;
  return findPodSpec(value["spec"] ?? value["template"] ?? value["jobTemplate"]);
}

const listContainers = ({ containers = [], initContainers = [] }: Partial<PodSpec>) => [
  ...containers,
  ...initContainers,
];

const listSharedVolumes = ({ volumes = [] }: Partial<PodSpec>): string[] =>
  volumes.flatMap((volume) => (SHARED_VOLUMES.some((type) => type in volume) ? volume.name : []));

function isDefaultClass(object: KubeObject): boolean {
  const { globalDefault } = object as { globalDefault?: boolean };
  return (
    globalDefault ||
    Object.entries(object.metadata.annotations ?? {}).some(
      ([key, value]) => key.endsWith("/is-default-class") && value === "true",
    )
  );
}

function isReadOnly({ roleRef }: ClusterRoleBinding, objects: readonly KubeObject[]): boolean {
  const role = objects.find(
    ({ kind, metadata }) => kind === "ClusterRole" && metadata.name === roleRef?.name,
  ) as ClusterRole | undefined;
  if (!role) return READ_ONLY_ROLES.includes(roleRef?.name);

  const verbs = (role.rules ?? []).flatMap((rule) => rule.verbs);
  return !role.aggregationRule && verbs.every((verb) => READ_VERBS.includes(verb));
}

function explainHazard(object: KubeObject, objects: readonly KubeObject[]): string | undefined {
  const { kind = "" } = object;
  const pod = findPodSpec(object);

  // Even a read-only mount gives access to a socket.
  if (kind === "PersistentVolume" || listSharedVolumes(pod).length > 0)
    return "could overwrite data in this cluster";
  if (pod.hostPID || listContainers(pod).some(({ securityContext }) => securityContext?.privileged))
    return "could change the nodes";
  if (INTERCEPTS_REQUESTS.test(kind)) return "would intercept others' requests to the API";
  if (isDefaultClass(object)) return "would change a default of this cluster";
  if (kind === "ClusterRoleBinding" && !isReadOnly(object as ClusterRoleBinding, objects))
    return "could change objects in other namespaces";
  return undefined;
}

const hasClaims = (object: KubeObject): boolean =>
  object.kind === "PersistentVolumeClaim" ||
  Boolean((object as StatefulSet).spec?.volumeClaimTemplates?.length) ||
  (findPodSpec(object).volumes ?? []).some(({ ephemeral }) => ephemeral);

/**
 * Returns how a copy could harm what else is in its cluster, or undefined if it can't.
 * @param availableVolume the name of a PersistentVolume that no claim has bound yet
 */
export function findHazard(
  objects: readonly KubeObject[],
  availableVolume: string | undefined,
): string | undefined {
  for (const object of objects) {
    const takesVolume = availableVolume && hasClaims(object);
    const harm = takesVolume
      ? `could take the PersistentVolume ${availableVolume}`
      : explainHazard(object, objects);
    if (harm) return `through the ${describeObject(object)}, a copy ${harm}`;
  }
  return undefined;
}

function writesSharedStorage(object: KubeObject): boolean {
  const pod = findPodSpec(object);
  const shared = listSharedVolumes(pod);
  return listContainers(pod)
    .flatMap(({ volumeMounts }) => volumeMounts ?? [])
    .some(({ name, readOnly }) => !readOnly && shared.includes(name));
}

/** Returns why the application can't run twice in a cluster, or undefined if it may. */
export function findCopyProblem(objects: readonly KubeObject[]): string | undefined {
  const shared = objects.find(writesSharedStorage);
  if (shared) return `copies would share the storage of ${describeObject(shared)}`;

  const global = objects.find(({ kind, metadata }) => !metadata.namespace && kind !== "Namespace");
  if (global) return `${describeObject(global)} is cluster-scoped`;

  const onNodePorts = objects.find((object) => {
    const { hostNetwork, containers = [] } = findPodSpec(object);
    return hostNetwork || containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort));
  });
  return onNodePorts && `${describeObject(onNodePorts)} uses ports of the nodes`;
}
