import type { ClusterSpec } from "@flotilla/cluster-spec";
import type { Delegation } from "@flotilla/supervisor";
import type { KernelFeatureName } from "./kernel-features.ts";

/** Everything that the checks know about a host and about the cluster that should run on it. */
export interface HostFacts {
  spec: Pick<
    ClusterSpec,
    "runtime" | "dockerInNodes" | "nodes" | "network" | "flags" | "upstream" | "blank"
  >;
  /** Whether the cluster is running. A running cluster already holds its ports and its memory. */
  isRunning: boolean;
  isRoot: boolean;
  /** Whether the nodes are the containers of a Compose project. The host is then Docker's. */
  hasContainerNodes: boolean;
  /** The kernel's release, as `uname -r` prints it. */
  kernel: string;
  /** The names of the installed binaries, out of those in `binaries.ts`. */
  binaries: ReadonlySet<string>;
  /** The values of `SYSCTLS`. One that this kernel doesn't have is missing. */
  sysctls: Partial<Record<Sysctl, string>>;
  namespaces: NamespaceFacts;
  /** Why a user namespace of this user can only have a single user ID, if that is so. */
  subordinateIdsProblem: string | undefined;
  /** The error code of opening /dev/net/tun, such as ENOENT, or undefined if it can be opened. */
  tunError: string | undefined;
  /** The same for /dev/fuse. */
  fuseError: string | undefined;
  selinux: "enforcing" | "permissive" | "disabled";
  cgroups: CgroupFacts;
  /** The user's cgroup delegation. Undefined for root, who needs none. */
  delegation: Delegation | undefined;
  /**
   * What is known about Docker. Undefined if Docker wasn't queried, because the cluster doesn't use
   * it.
   */
  docker: DockerFacts | undefined;
  /** The IPv4 CIDRs that the host has routes to, apart from this cluster's own routes. */
  routes: readonly string[];
  /** The results of connecting to each node. Empty unless the nodes are running containers. */
  nodeProbes: readonly NodeProbe[];
  ports: readonly PortFacts[];
  availableMemoryBytes: number;
  disk: { path: string; freeBytes: number };
}

export interface NodeProbe {
  address: string;
  isReachable: boolean;
}

/** The sysctls that restrict user namespaces. */
export const SYSCTLS = [
  "kernel.apparmor_restrict_unprivileged_userns",
  "kernel.unprivileged_userns_clone",
  "user.max_user_namespaces",
] as const;
export type Sysctl = (typeof SYSCTLS)[number];

/**
 * The result of creating namespaces as for a node, and using the kernel's network features in them.
 */
export type NamespaceFacts =
  | { state: "created"; missingFeatures: readonly KernelFeatureName[] }
  | { state: "failed"; error: string };

export interface CgroupFacts {
  version: 1 | 2;
  controllers: readonly string[];
  isWritable: boolean;
}

export type DockerFacts = { endpoint: string } & (
  | { state: "remote" }
  | { state: "unreachable"; code: string | undefined; error: string }
  | { state: "running"; engine: DockerEngineFacts }
);

export interface DockerEngineFacts {
  version: string;
  /** The API version that both sides support, if there is one. */
  apiVersion: string | undefined;
  /** The engine's operating system, such as "Ubuntu 24.04 LTS" or "Docker Desktop". */
  operatingSystem: string;
  cgroupDriver: string;
  /** Docker's data directory, such as /var/lib/docker. */
  rootDir: string;
  isRootless: boolean;
  /** Whether the engine runs on this host's kernel, and not in a virtual machine. */
  sharesKernel: boolean;
  /** False if flotillad runs in a container whose process IDs and paths differ from Docker's. */
  sharesPidsAndPaths: boolean;
}

/** A host port that the cluster will listen on. */
export interface PortFacts {
  port: number;
  address: string;
  protocol: "TCP" | "UDP";
  /** The option or field that sets the port. */
  setting: string;
  /** Whether the next free port is used if this one is taken. */
  hasFallback: boolean;
  /** The error code of binding the port, such as EADDRINUSE, or undefined if it is free. */
  error: string | undefined;
}
