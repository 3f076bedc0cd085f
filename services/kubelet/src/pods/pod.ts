import type {
  Pod as ApiPod,
  Container,
  ContainerStatus,
  EphemeralContainer,
  Identified,
  PodStatus,
} from "@flotilla/api";

/**
 * A pod as the kubelet sees it. Whether it comes from the API server or a manifest, it has a name,
 * namespace and UID.
 */
export type Pod = Identified<ApiPod>;

export const SOURCE_ANNOTATION = "kubernetes.io/config.source";
export const HASH_ANNOTATION = "kubernetes.io/config.hash";
export const SEEN_ANNOTATION = "kubernetes.io/config.seen";
export const MIRROR_ANNOTATION = "kubernetes.io/config.mirror";

export type Volume = NonNullable<NonNullable<Pod["spec"]>["volumes"]>[number];

export const DEFAULT_GRACE_SECONDS = 30;

/** Returns "namespace/name". */
export const podKey = (pod: Pod): string => `${pod.metadata.namespace}/${pod.metadata.name}`;

/** Returns "name_namespace(UID)", as upstream's messages. */
export const describePod = (pod: Pod): string =>
  `${pod.metadata.name}_${pod.metadata.namespace}(${pod.metadata.uid})`;

/** Returns whether a pod comes from a manifest of this node instead of the API server. */
export function isStaticPod(pod: Pod): boolean {
  const source = pod.metadata.annotations?.[SOURCE_ANNOTATION];
  return source !== undefined && source !== "api";
}

/** Returns whether a pod is the mirror pod of a static pod. */
export const isMirrorPod = (pod: Pod): boolean =>
  pod.metadata.annotations?.[MIRROR_ANNOTATION] !== undefined;

/** The lowest priority of system pods, as upstream. */
const SYSTEM_CRITICAL = 2_000_000_000;

/**
 * Returns whether the node needs this pod. Such pods are never rejected or evicted because of
 * missing resources.
 */
export const isCritical = (pod: Pod): boolean =>
  isStaticPod(pod) || isMirrorPod(pod) || (pod.spec?.priority ?? 0) >= SYSTEM_CRITICAL;

export const usesHostNetwork = (pod: Pod): boolean => pod.spec?.hostNetwork === true;

export const isTerminalPhase = (phase: string | undefined): boolean =>
  phase === "Succeeded" || phase === "Failed";

/** Returns whether an init container keeps running beside the main containers (KEP-753). */
export const isSidecar = (container: Container): boolean => container.restartPolicy === "Always";

export const initContainers = (pod: Pod): Container[] => pod.spec?.initContainers ?? [];
export const mainContainers = (pod: Pod): Container[] => pod.spec?.containers ?? [];
/**
 * Returns the containers that were added to a running pod for debugging. They are started only once
 * (KEP-277).
 */
export const ephemeralContainers = (pod: Pod): EphemeralContainer[] =>
  pod.spec?.ephemeralContainers ?? [];
export const allContainers = (pod: Pod): Container[] => [
  ...initContainers(pod),
  ...mainContainers(pod),
  ...ephemeralContainers(pod),
];

export const allStatuses = ({
  containerStatuses,
  initContainerStatuses,
  ephemeralContainerStatuses,
}: PodStatus): ContainerStatus[] => [
  ...(containerStatuses ?? []),
  ...(initContainerStatuses ?? []),
  ...(ephemeralContainerStatuses ?? []),
];

/** Returns the field path of a container for events, such as spec.containers{name}. */
export function formatFieldPath(pod: Pod, container: Container): string {
  const named = (list: readonly Container[]) => list.some((c) => c.name === container.name);
  const list = named(initContainers(pod))
    ? "initContainers"
    : named(ephemeralContainers(pod))
      ? "ephemeralContainers"
      : "containers";
  return `spec.${list}{${container.name}}`;
}

/**
 * Returns the extended resources that the pod gets through a ResourceClaim instead of from the
 * node's own (KEP-5004).
 */
export const claimedResources = ({ status }: Pod): ReadonlySet<string> =>
  new Set(
    status?.extendedResourceClaimStatus?.requestMappings.map(({ resourceName }) => resourceName),
  );

/**
 * Returns the pod's termination grace period in seconds. The deletion's grace period overrides the
 * grace period in the spec.
 */
export function getGracePeriod(pod: Pod): number {
  const requestedSeconds =
    pod.metadata.deletionGracePeriodSeconds ??
    pod.spec?.terminationGracePeriodSeconds ??
    DEFAULT_GRACE_SECONDS;
  return Math.max(Number(requestedSeconds), 1);
}

/**
 * Returns the path in the container at which a volume is mounted. The API also accepts a
 * `mountPath` without the first slash.
 */
export const absoluteMountPath = (mountPath: string): string =>
  mountPath.startsWith("/") ? mountPath : `/${mountPath}`;
