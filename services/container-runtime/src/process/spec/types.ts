// The part of config.json that is used here (OCI runtime specification 1.0.2: config.md and
// config-linux.md).

export interface Spec {
  ociVersion: string;
  /**
   * The container's root file system. Relative paths, here and in the sources of bind mounts, start
   * at the bundle.
   */
  root: { path: string; readonly: boolean };
  hostname?: string;
  process: SpecProcess;
  mounts: SpecMount[];
  hooks?: { createContainer: { path: string; args: string[]; env: string[] }[] };
  linux: {
    /**
     * The container's namespaces. A namespace without a path is created for the container. Of kinds
     * that aren't listed, it inherits the node's.
     */
    namespaces: { type: NamespaceType; path?: string }[];
    uidMappings?: IdMapping[];
    gidMappings?: IdMapping[];
    sysctl?: Record<string, string>;
    rootfsPropagation: "rprivate" | "rslave" | "rshared";
    maskedPaths: string[];
    readonlyPaths: string[];
    seccomp?: Seccomp;
  };
}

export type NamespaceType = "mount" | "pid" | "network" | "ipc" | "uts" | "user" | "cgroup";

export interface IdMapping {
  containerID: number;
  hostID: number;
  size: number;
}

export interface SpecProcess {
  terminal: boolean;
  user: { uid: number; gid: number; additionalGids: number[] };
  args: string[];
  /** The environment variables, as "KEY=value". */
  env: string[];
  cwd: string;
  /** The capability sets, with names such as "CAP_CHOWN". */
  capabilities: Record<"bounding" | "effective" | "permitted", string[]>;
  noNewPrivileges: boolean;
}

export interface SpecMount {
  destination: string;
  type: string;
  source: string;
  options: string[];
}

export interface Seccomp {
  defaultAction: string;
  defaultErrnoRet?: number;
  architectures?: string[];
  flags?: string[];
  syscalls: SeccompRule[];
}

export interface SeccompRule {
  names: string[];
  action: string;
  errnoRet?: number;
  /**
   * The conditions on the system call's arguments. With SCMP_CMP_MASKED_EQ, `value` is the mask and
   * `valueTwo` what the masked argument is compared with.
   */
  args?: { index: number; value: number; valueTwo?: number; op: string }[];
}
