// Finds what several copies of an application in one cluster would compete for. Pure.
import { isObject, type KubeObject, type PodSpec } from "@flotilla/api";
import { describeObject } from "./relocate.ts";

const SHARED_VOLUMES = ["hostPath", "nfs", "iscsi", "cephfs", "fc", "rbd"];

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
  volumes.filter((volume) => SHARED_VOLUMES.some((type) => type in volume)).map(({ name }) => name);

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
