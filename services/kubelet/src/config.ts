import type { Taint } from "@flotilla/api";
import type { AuthenticationConfig, AuthorizationConfig } from "@flotilla/client";
import type { LogRotationSettings } from "./containers/log-rotation.ts";
import type { EvictionSettings } from "./eviction/manager.ts";
import type { ImageGCPolicy } from "./images/collector.ts";
import type { VerificationSettings } from "./images/pull-records.ts";
import type { StartSettings } from "./starts/start-queue.ts";

/** The complete configuration of a kubelet. */
export interface KubeletConfig {
  nodeName: string;
  /** The machine's addresses: one, or one of each IP family, the most important one first. */
  nodeIPs: readonly string[];
  /** Whether others reach the node at the first address of its pod range, because a router with NAT hides `nodeIPs`. */
  reachedByPodNetwork: boolean;
  rootDirectory: string;
  podLogsDirectory: string;
  cniConfDirectory: string;
  /** Maps paths of this machine to the paths where they are on its host. */
  hostPathMounts: Record<string, string>;
  /** Whether secret, downwardAPI and projected volumes get a tmpfs. */
  secretsInMemory: boolean;
  /** A manifest, or a folder with manifests. "" means that there are no static pods. */
  manifestPath: string;
  clusterDNS: string[];
  clusterDomain: string;
  resolvConf: string;
  hostsFile: string;
  nodeLabels: Record<string, string>;
  registerTaints: Taint[];
  registerNode: boolean;
  /** Whether the kubelet begins with the newest list of its pods, or with one that may be old (the feature gate WatchListClient). */
  newestPods: boolean;
  providerID?: string;
  /** The pods' address ranges if there is no API server. */
  podCIDRs: readonly string[];
  /** Whether this kubelet maintains the routes to the pods of other nodes. */
  podRoutes: boolean;
  maxPods: number;
  nodeCapacity: Record<string, string>;
  systemReserved: Record<string, string>;
  kubeReserved: Record<string, string>;
  allowedUnsafeSysctls: string[];
  eviction: EvictionSettings;
  nodeStatusFrequency_ms: number;
  leaseDuration_s: number;
  syncFrequency_ms: number;
  fileCheckFrequency_ms: number;
  maxContainerRestartPeriod_ms: number;
  starts: StartSettings;
  /** Whether /logs/?query=NAME returns the logs of the machine's services. */
  enableSystemLogQuery: boolean;
  imageVerification: VerificationSettings;
  imageCollection: ImageGCPolicy;
  logRotation: LogRotationSettings;
  /** How pods end when the machine is switched off, with rising priorities. */
  shutdownSteps: readonly ShutdownStep[];
  /** The cgroup in which the runtime creates those of containers. "" means the runtime's default. */
  cgroupRoot: string;
  defaultRuntimeHandler: string;
  staticPodRuntimeHandler: string;
  server: ServerConfig;
}

/** Pods with at least this priority have `period_s` to end when the machine is switched off, unless a later step has them. */
export interface ShutdownStep {
  priority: number;
  period_s: number;
}

export interface ServerConfig {
  address: string;
  /** 0 lets the system choose a port, and -1 starts no server. */
  port: number;
  healthzAddress: string;
  healthzPort: number;
  authentication: AuthenticationConfig;
  authorization: AuthorizationConfig;
  tls?: { cert: string; key: string; clientCA?: string };
}
