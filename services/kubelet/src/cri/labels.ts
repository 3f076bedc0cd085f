import type { Container, Identified, Pod } from "@flotilla/api";

/**
 * Labels and annotations that identify sandboxes and containers after a restart. The names are
 * upstream's.
 */
export const LABEL = {
  podName: "io.kubernetes.pod.name",
  podNamespace: "io.kubernetes.pod.namespace",
  podUid: "io.kubernetes.pod.uid",
  containerName: "io.kubernetes.container.name",
} as const;

export const ANNOTATION = {
  hash: "io.kubernetes.container.hash",
  restartCount: "io.kubernetes.container.restartCount",
  terminationMessagePath: "io.kubernetes.container.terminationMessagePath",
  terminationMessagePolicy: "io.kubernetes.container.terminationMessagePolicy",
  /**
   * The path of the termination log on the host, so that it is found after a restart. Upstream
   * doesn't have this annotation.
   */
  terminationLog: "flotilla.dev/termination-log",
  /**
   * A JSON list of subPath paths, for our own runtime. It rejects symlinks that a container has put
   * there since the check.
   */
  checkedPaths: "flotilla.dev/checked-paths",
  terminationGrace: "io.kubernetes.pod.terminationGracePeriod",
  deletionGrace: "io.kubernetes.pod.deletionGracePeriod",
  ports: "io.kubernetes.container.ports",
  preStop: "io.kubernetes.container.preStopHandler",
} as const;

export function podLabels(pod: Identified<Pod>): Record<string, string> {
  return {
    ...pod.metadata.labels,
    [LABEL.podName]: pod.metadata.name,
    [LABEL.podNamespace]: pod.metadata.namespace,
    [LABEL.podUid]: pod.metadata.uid,
  };
}

export function containerLabels(
  pod: Identified<Pod>,
  container: Container,
): Record<string, string> {
  return {
    [LABEL.podName]: pod.metadata.name,
    [LABEL.podNamespace]: pod.metadata.namespace,
    [LABEL.podUid]: pod.metadata.uid,
    [LABEL.containerName]: container.name,
  };
}

export function containerAnnotations(
  pod: Identified<Pod>,
  container: Container,
  restartCount: number,
): Record<string, string> {
  return {
    [ANNOTATION.hash]: containerHash(container),
    [ANNOTATION.restartCount]: String(restartCount),
    [ANNOTATION.terminationMessagePath]: container.terminationMessagePath ?? "/dev/termination-log",
    [ANNOTATION.terminationMessagePolicy]: container.terminationMessagePolicy ?? "File",
    [ANNOTATION.terminationGrace]: String(pod.spec?.terminationGracePeriodSeconds ?? 30),
    ...(container.ports?.length ? { [ANNOTATION.ports]: JSON.stringify(container.ports) } : {}),
    ...(container.lifecycle?.preStop
      ? { [ANNOTATION.preStop]: JSON.stringify(container.lifecycle.preStop) }
      : {}),
  };
}

/**
 * Returns a hash that changes if a running container has to be replaced. It covers name and image,
 * since nothing else of a container can change in a way that needs this (FNV-1a, 32 bits).
 */
export function containerHash(container: Container): string {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(
    JSON.stringify({ name: container.name, image: container.image }),
  )) {
    hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  }
  return hash.toString(16);
}
