import { type Container, type ContainerStatus, jsonEqual, type Pod, type PodStatus } from "@flotilla/api";
import { allStatuses, initContainers, isStaticPod, mainContainers } from "../../pods/pod.ts";

export type Requirements = NonNullable<Container["resources"]>;

/** The resources that a pod was given, by container name. They differ from the spec while a resize has to wait. */
export type Given = ReadonlyMap<string, Requirements>;

/** The key for the resources of the pod as a whole. No container can have this name. */
export const WHOLE_POD = "";

/** Returns the resources that the spec asks for. */
export const asked = (pod: Pod): Given =>
  new Map([
    ...(pod.spec?.resources ? [[WHOLE_POD, pod.spec.resources] as const] : []),
    ...[...mainContainers(pod), ...initContainers(pod)].map((c) => [c.name, c.resources ?? {}] as const),
  ]);

/**
 * Returns the resources that a pod has when a kubelet first sees it. If it was running before, these are the ones in its status,
 * because the spec may have changed while the kubelet was down. A new pod has what its spec asks for.
 */
export function firstGiven(pod: Pod, told: PodStatus): Given {
  if (isStaticPod(pod)) return asked(pod); // a changed manifest leads to a new pod
  const before = (name: string) => (name === WHOLE_POD ? told : statusOf(told, name))?.resources;
  return new Map([...asked(pod)].map(([name, wanted]) => [name, before(name) ?? wanted]));
}

/**
 * Whether a container may have been resized while the kubelet was down, without a trace in the status. The status has no resources
 * for a container that wasn't created yet.
 */
export const mayHideResize = (pod: Pod, told: PodStatus): boolean =>
  Number(pod.metadata.generation ?? 0) > 1 && [...asked(pod).keys()].some((name) => name !== WHOLE_POD && !statusOf(told, name)?.resources);

const statusOf = (told: PodStatus, name: string): ContainerStatus | undefined => allStatuses(told).find((s) => s.name === name);

/** Returns the pod with the resources that it was given instead of those in its spec. */
export function withGiven(pod: Pod, given: Given | undefined): Pod {
  if (!given || jsonEqual([...given], [...asked(pod)])) return pod;
  const apply = (c: Container): Container => (given.has(c.name) ? { ...c, resources: given.get(c.name)! } : c);
  const spec = { ...pod.spec, containers: mainContainers(pod).map(apply) };
  if (pod.spec?.initContainers) spec.initContainers = initContainers(pod).map(apply);
  if (given.has(WHOLE_POD)) spec.resources = given.get(WHOLE_POD)!;
  else delete spec.resources;
  return { ...pod, spec };
}

export type ResizeRefusal = { reason: "Infeasible" | "Deferred"; message: string };
