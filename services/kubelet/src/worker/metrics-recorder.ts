import type { ProbeOutcome } from "../probes/manager.ts";

/** Records the kubelet's metrics. */
export interface KubeletMetricsRecorder {
  /** Called after each PLEG relist. */
  relisted(tookMs: number): void;
  probed(result: ProbeOutcome): void;
  /** Called when the pod with this UID has been removed. */
  forget(uid: string): void;
  /** Called when a pod runs. `tookMs` is the time since the kubelet first saw it. */
  podStarted(tookMs: number): void;
  /** Called after each attempt to create a pod's sandbox. */
  sandboxCreated(hasUserNamespace: boolean, outcome: { failed: boolean }): void;
  /**
   * Called after each attempt to start a container. `failure` is the reason, such as
   * "ErrImagePull".
   */
  containerStarted(type: ContainerType, failure?: string, hasUserNamespace?: boolean): void;
  containerTerminated(type: ContainerType, exitCode: number, reason: string): void;
  /** Called after each step of a pod worker. */
  podSynced(operation: PodOperation, tookMs: number): void;
  /**
   * Called when a pod is evicted, with the eviction signal or upstream's name for the exceeded
   * limit.
   */
  evicted(signal: string): void;
}

/** Why a pod worker ran, with upstream's names in metrics. */
export type PodOperation = "create" | "update" | "sync" | "kill" | "terminated";

/** The type of a container, with upstream's names in metrics. */
export type ContainerType = "init_container" | "container" | "ephemeral_container";
