import type { Container, RuntimeClass, Secret, Service } from "@flotilla/api";
import type { Clock, Logger, Random, Tracer } from "@flotilla/base";
import type { DNSConfig } from "@flotilla/rpc/cri";
import type { RestartDelays } from "../actions/restart-delays.ts";
import type { PodCache } from "../cri/pod-cache.ts";
import type { Runtime } from "../cri/runtime.ts";
import type { CsiSource } from "../csi/volumes.ts";
import type { Devices } from "../devices/manager.ts";
import type { ObjectSource } from "../env/resolve.ts";
import type { HostFiles } from "../files/host-files.ts";
import type { ImageManager } from "../images/manager.ts";
import type { Pod } from "../pods/pod.ts";
import type { ProbeClient } from "../probes/handler.ts";
import type { ProbeManager } from "../probes/manager.ts";
import type { DraManager } from "../resource-claims/manager.ts";
import type { StartQueue } from "../starts/start-queue.ts";
import type { ClaimSource } from "../volumes/claims.ts";
import type { VolumeManager } from "../volumes/manager.ts";
import type { KubeletMetricsRecorder } from "./metrics-recorder.ts";

/** The node information that pod workers need. */
export interface NodeInfo {
  name: string;
  /** Returns the node's IPs, primary first. */
  hostIPs(): readonly string[];
  allocatable(): Record<string, string>;
  memoryBytes: number;
  /** The lowest oom_score_adj that containers can get on this node. */
  oomScoreAdjMin: number;
  runtimeName(): string;
  /**
   * Returns whether the runtime can do this for pods with this runtime handler. "" is the default
   * handler.
   */
  hasFeature(handler: string, feature: "userNamespaces" | "recursiveReadOnlyMounts"): boolean;
  /**
   * Returns why this runtime handler can't enforce CPU and memory limits, or undefined if it can.
   */
  limitsProblem(handler: string): string | undefined;
  /** Returns why pods can't get a network yet, or undefined if they can. */
  networkProblem(): string | undefined;
  /** Returns why the runtime reports its network as not ready, or undefined if it is ready. */
  runtimeNetworkProblem(): string | undefined;
  clusterDomain: string;
  /**
   * Returns a pod's DNS configuration.
   * @param omitted called with a message if the settings have more entries than resolv.conf may
   *   have
   */
  podDns(pod: Pod, omitted: (message: string) => void): DNSConfig;
  hostsFile(): string;
}

/**
 * Reads API objects for pods. Falls back to cached versions where possible if the API server is
 * unavailable.
 */
export interface ApiReader extends ObjectSource, ClaimSource, CsiSource {
  services(pod: Pod): Promise<readonly Service[]>;
  runtimeClass(name: string): Promise<RuntimeClass | undefined>;
  pullSecrets(pod: Pod): Promise<Secret[]>;
  token(pod: Pod, audience: string | undefined, expirationSeconds: number): Promise<string>;
  /** Called when a pod is added, so that it gets no object that was read before. */
  register(pod: Pod): void;
  /** Called when a pod is removed, so that its tokens can be dropped. */
  forget(uid: string): void;
}

export interface StatusSink {
  /** Returns the status that was published last, or the one from the API. */
  current(pod: Pod): NonNullable<Pod["status"]>;
  set(pod: Pod, status: NonNullable<Pod["status"]>): void;
}

export interface EventSink {
  emit(
    pod: Pod,
    type: "Normal" | "Warning",
    reason: string,
    message: string,
    container?: Container,
  ): void;
}

/** The dependencies needed to kill a container. */
export type KillDeps = Pick<
  WorkerDeps,
  "clock" | "events" | "host" | "log" | "node" | "podCache" | "runtime"
>;

/** The dependencies that all pod workers share. */
export interface WorkerDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  host: { files: HostFiles; probeClient: ProbeClient };
  runtime: Runtime;
  podCache: PodCache;
  images: ImageManager;
  volumes: VolumeManager;
  devices: Devices;
  /**
   * Prepares the devices of ResourceClaims. Undefined without an API server, or if the host can't
   * run DRA plugins.
   */
  claims: DraManager | undefined;
  probes: ProbeManager;
  node: NodeInfo;
  api: ApiReader;
  status: StatusSink;
  events: EventSink;
  restarts: RestartDelays;
  starts: StartQueue;
  rootDirectory: string;
  logDirectory: string;
  /** The cgroup for containers. "" means the runtime's default. */
  cgroupRoot: string;
  seccompDefault?: boolean | undefined;
  podPidsLimit?: number | undefined;
  defaultRuntimeHandler: string;
  /** The runtime handler of static pods without a RuntimeClass. "" means the default one. */
  staticPodRuntimeHandler: string;
  /** The longest time between two syncs of a pod (upstream's --sync-frequency). */
  syncPeriodMs: number;
  isClusterStarting?: (() => boolean) | undefined;
  /** The tracer, or undefined if tracing is off. */
  tracer?: Tracer | undefined;
  /** The metrics recorder, or undefined if metrics are disabled. */
  metrics: KubeletMetricsRecorder | undefined;
}
