import type { Taint } from "@flotilla/api";
import type { AuthenticationConfig, AuthorizationConfig } from "@flotilla/client";
import type { TlsPolicy } from "@flotilla/process";
import type { LogRotationSettings } from "./containers/log-rotation.ts";
import type { EvictionSettings } from "./eviction/manager.ts";
import type { ImageGCPolicy } from "./images/image-gc-manager.ts";
import type { VerificationSettings } from "./images/pull-records.ts";
import type { StartSettings } from "./starts/start-queue.ts";

/** The complete configuration of a kubelet. */
export interface KubeletConfig {
  nodeName: string;
  /** The node's IPs: one, or one per IP family, primary first. */
  nodeIPs: readonly string[];
  /**
   * Whether the node is reached at the first address of its pod CIDR, because `nodeIPs` are behind
   * NAT.
   */
  reachedByPodNetwork: boolean;
  rootDirectory: string;
  podLogsDirectory: string;
  cniConfDirectory: string;
  /**
   * If set, pods from the API get no storage of the host, except for PersistentVolumes that are
   * subdirectories of this one.
   */
  confineVolumesTo?: string;
  /** Whether secret, downwardAPI and projected volumes get a tmpfs. */
  secretsInMemory: boolean;
  /** A manifest, or a directory with manifests. "" means that there are no static pods. */
  manifestPath: string;
  clusterDNS: string[];
  clusterDomain: string;
  resolvConf: string;
  hostsFile: string;
  nodeLabels: Record<string, string>;
  registerTaints: Taint[];
  registerNode: boolean;
  /**
   * Whether the initial pod list is a consistent read instead of a possibly stale one (the
   * WatchListClient feature gate).
   */
  consistentPodList: boolean;
  providerID?: string;
  /** The pod CIDR that the node registers with. By default the controller manager allocates one. */
  registerPodCIDR?: string;
  /** The pod CIDRs in standalone mode. */
  podCIDRs: readonly string[];
  /** Whether this kubelet maintains the routes to the pods of other nodes. */
  podRoutes: boolean;
  maxPods: number;
  nodeCapacity: Record<string, string>;
  systemReserved: Record<string, string>;
  kubeReserved: Record<string, string>;
  allowedUnsafeSysctls: string[];
  /** Whether containers that name no seccomp profile get the runtime's. */
  seccompDefault?: boolean;
  /** The maximum number of processes and threads in a pod. Only a positive one applies. */
  podPidsLimit?: number;
  serializeImagePulls?: boolean;
  eviction: EvictionSettings;
  nodeStatusFrequencyMs: number;
  leaseDurationSeconds: number;
  syncFrequencyMs: number;
  fileCheckFrequencyMs: number;
  /**
   * Replaces the periods of all loops that look for changes which no event reports: relisting, the
   * runtime's status, housekeeping, eviction and routes. Hollow nodes have no such changes, and
   * thousands of them share a CPU.
   */
  pollPeriodMs?: number;
  /**
   * How long a changed pod status waits for further changes. By default it is written immediately.
   */
  statusDelayMs?: number;
  maxContainerRestartPeriodMs: number;
  starts: StartSettings;
  /** Whether /logs/?query=NAME returns the logs of the node's services. */
  enableSystemLogQuery: boolean;
  imageVerification: VerificationSettings;
  imageCollection: ImageGCPolicy;
  logRotation: LogRotationSettings;
  /** The stages of graceful node shutdown, in ascending priority. */
  shutdownSteps: readonly ShutdownStep[];
  /** The parent cgroup for containers. "" means the runtime's default. */
  cgroupRoot: string;
  /** Whether the memory of all pods together is limited. It takes a `cgroupRoot`. */
  enforcesAllocatable?: boolean;
  /** The cgroup that contains the whole node. Undefined if the node is its host. */
  nodeCgroup?: string | undefined;
  defaultRuntimeHandler: string;
  staticPodRuntimeHandler: string;
  server: ServerConfig;
}

/**
 * Pods with at least this priority get `periodSeconds` to terminate on node shutdown, unless a
 * later step covers them.
 */
export interface ShutdownStep {
  priority: number;
  periodSeconds: number;
}

export interface ServerConfig {
  address: string;
  /** The port to listen on. 0 lets the system choose a port, and -1 starts no server. */
  port: number;
  healthzAddress: string;
  healthzPort: number;
  authentication: AuthenticationConfig;
  authorization: AuthorizationConfig;
  /**
   * The server's TLS settings. Without a certificate, which may still await approval, all
   * handshakes fail.
   */
  tls?: { cert?: string; key?: string; clientCA?: string; policy?: TlsPolicy };
}
