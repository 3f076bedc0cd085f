import * as cri from "@flotilla/rpc/cri";
import { ANNOTATION, LABEL } from "./labels.ts";

/**
 * The state of a pod in the runtime, on which all decisions are based. The newest sandbox and the
 * newest container come first.
 */
export interface ObservedPod {
  uid: string;
  name: string;
  namespace: string;
  sandboxes: ObservedSandbox[];
  containers: ObservedContainer[];
}

export interface ObservedSandbox {
  id: string;
  attempt: number;
  ready: boolean;
  createdAtMs: number;
  /**
   * The sandbox's IPs. The list is empty in the host network, and as long as the sandbox has no
   * address.
   */
  ips: string[];
}

export interface ObservedContainer {
  id: string;
  name: string;
  sandboxId: string;
  restartCount: number;
  state: "created" | "running" | "exited" | "unknown";
  createdAtMs: number;
  startedAtMs: number;
  finishedAtMs: number;
  exitCode: number;
  reason: string;
  message: string;
  image: string;
  imageRef: string;
  hash: string;
  logPath: string;
  /** The user of the first process, if the runtime reports it. */
  user: cri.LinuxContainerUser | undefined;
  /** The paths in the container where the mounts below a read-only volume are read-only, too. */
  recursivelyReadOnly?: readonly string[];
  annotations: Record<string, string>;
}

export const emptyObservation = (uid: string, name = "", namespace = ""): ObservedPod => ({
  uid,
  name,
  namespace,
  sandboxes: [],
  containers: [],
});

const STATES = {
  [cri.ContainerState.CONTAINER_CREATED]: "created",
  [cri.ContainerState.CONTAINER_RUNNING]: "running",
  [cri.ContainerState.CONTAINER_EXITED]: "exited",
  [cri.ContainerState.CONTAINER_UNKNOWN]: "unknown",
} as const;

export function containerState(state: cri.ContainerState): ObservedContainer["state"] {
  return STATES[state as keyof typeof STATES] ?? "unknown";
}

/** Converts CRI's times, which are nanoseconds as decimal text, to milliseconds. */
export function ms(nanoseconds: string): number {
  return Number(BigInt(nanoseconds || "0") / 1_000_000n);
}

export function observedContainer(
  listed: cri.Container,
  detail: cri.ContainerStatus,
): ObservedContainer {
  const annotations = { ...listed.annotations, ...detail.annotations };
  return {
    id: listed.id,
    name: listed.labels[LABEL.containerName] ?? listed.metadata?.name ?? "",
    sandboxId: listed.podSandboxId,
    restartCount: Number(annotations[ANNOTATION.restartCount] ?? listed.metadata?.attempt ?? 0),
    state: containerState(detail.state),
    createdAtMs: ms(detail.createdAt),
    startedAtMs: ms(detail.startedAt),
    finishedAtMs: ms(detail.finishedAt),
    exitCode: detail.exitCode,
    reason: detail.reason,
    message: detail.message,
    image: detail.image?.image || listed.image?.image || "",
    imageRef: detail.imageRef || listed.imageRef,
    hash: annotations[ANNOTATION.hash] ?? "",
    logPath: detail.logPath,
    user: detail.user?.linux,
    recursivelyReadOnly: detail.mounts
      .filter((mount) => mount.recursiveReadOnly)
      .map((mount) => mount.containerPath),
    annotations,
  };
}

/** Returns the newest container with this name. */
export function latest(observed: ObservedPod, name: string): ObservedContainer | undefined {
  return observed.containers.find((c) => c.name === name);
}

export function hasRunning(observed: ObservedPod): boolean {
  return (
    observed.containers.some((c) => c.state === "running") ||
    observed.sandboxes.some((s) => s.ready)
  );
}

/** Returns a fingerprint that changes if and only if the kubelet has to react. */
export function fingerprint(pod: {
  sandboxes: { id: string; ready: boolean }[];
  containers: { id: string; state: string }[];
}): string {
  const parts = [
    ...pod.sandboxes.map((s) => `${s.id}=${s.ready}`),
    ...pod.containers.map((c) => `${c.id}=${c.state}`),
  ];
  return parts.sort().join(" ");
}
