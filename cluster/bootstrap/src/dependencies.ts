import type { ApiClient, ClientConfig } from "@flotilla/client";
import type { ClusterSpec, Failover, Role } from "@flotilla/cluster-spec";
import type { AddonConfig } from "@flotilla/cluster-spec/addons/index.ts";
import type { BaseDeps } from "@flotilla/process";
import type { NodeIdentity } from "./node-file.ts";
import type { Terminal } from "./output.ts";
import type { Check } from "./preflight.ts";

export interface CommandDeps extends BaseDeps {
  terminal: Terminal;
  connect(config: ClientConfig): ApiClient;
  /** The command that the user typed, such as `./flotilla` or `kubeadm`. */
  program: string;
}

/** The dependencies of `init`, `join` and `reset`. */
export interface MachineDeps extends CommandDeps {
  machine: Machine;
}

export interface HostDeps extends CommandDeps {
  /** The directory with the component bundles. */
  dist: string;
  /** The PATH for system binaries. */
  path: string;
}

/**
 * What differs between the two kinds of machine that can become a node: a user's host
 * (`host-machine.ts`), and a blank node of `flotilla up` (`kubeadm/blank-machine.ts`).
 */
export interface Machine {
  /** Set if the machine's name and its network are given, so that no flag can change them. */
  readonly given?: NodeIdentity & Pick<ClusterSettings, "podSubnet" | "serviceSubnet" | "failover">;
  /** The address (host:port) of a load balancer for the API servers, if there is one already. */
  readonly loadBalancer?: string;
  /** Tells the user whether the new cluster has a pod network. */
  readonly networkNote: string;
  /** Tells the user where the kubelet's log is. */
  readonly kubeletLogHint: string;

  /** Returns the preflight checks for every node. */
  listChecks(node: string): Check[];
  /** Claims the machine for a node. Must be called before anything is written. */
  claim(node: string, role: Role): Promise<void>;
  /**
   * Returns the spec for this control plane node. It lists no other node: the API server uses only
   * the local etcd member.
   */
  buildSpec(node: NodeIdentity, settings: ClusterSettings): ClusterSpec;
  getAddonConfig(spec: ClusterSpec): Omit<AddonConfig, "dnsReplicas">;
  /** Returns the text of the KubeletConfiguration for a new cluster. */
  formatKubeletConfiguration(spec: ClusterSpec): string;
  /** Writes the kubelet's settings, and starts it. kubeadm calls this the phase `kubelet-start`. */
  startKubelet(start: KubeletStart): Promise<void>;
  /** Reverts what `init` or `join` has done. */
  reset(): Promise<void>;
}

export interface KubeletStart {
  node: NodeIdentity;
  /** The text of a KubeletConfiguration. */
  configuration: string;
  /** The cluster's spec. Only a control plane node has it. */
  spec?: ClusterSpec;
  /** Extra kubelet flags. */
  flags?: readonly string[];
}

export interface ClusterSettings {
  podSubnet: string;
  serviceSubnet: string;
  /** Stable address (host:port) of the control plane. Empty if there is none. */
  controlPlaneEndpoint: string;
  failover: Failover;
  /** Whether packets between the pods of different hosts are encrypted. */
  encryptPodNetwork?: boolean;
}
