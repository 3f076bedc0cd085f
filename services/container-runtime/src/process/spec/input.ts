import type { MountFlag } from "@flotilla/linux/mounts.ts";
import type { LinuxContainerSecurityContext, MountPropagation } from "@flotilla/rpc/cri";

/** A volume, or another file or directory of the node that a container gets. */
export interface Volume {
  /** The path in the container, without the image's symlinks. */
  at: string;
  source: string;
  isFile: boolean;
  readonly: boolean;
  nodev: boolean;
  /**
   * The flags of the mount that `source` is on. crun would clear those that config.json doesn't
   * repeat.
   */
  inherited: readonly MountFlag[];
  /**
   * Whether the start fails if `source` contains a symlink. Containers can write to its parent
   * directories, and could otherwise swap in a symlink after the kubelet has checked the path.
   */
  noSymlinks: boolean;
  /** Whether the owners of its files are shifted into the pod's user namespace. */
  idMapped: boolean;
  propagation: MountPropagation;
}

/**
 * The ID mapping of a pod's user namespace (KEP-127): IDs 0 to `length - 1` map to unprivileged
 * node IDs starting at `first`.
 */
export interface IdRange {
  first: number;
  length: number;
}

export interface User {
  uid: number;
  gid: number;
  /**
   * The supplementary groups: the groups in the security context, and the groups in the image's
   * /etc/group that list the user as a member.
   */
  groups: number[];
  home: string;
}

/** The device files that every container has, with their major and minor numbers. */
export const DEVICES = {
  null: [1, 3],
  zero: [1, 5],
  full: [1, 7],
  random: [1, 8],
  urandom: [1, 9],
  tty: [5, 0],
} as const;

/** What the node's kernel and the runtime's own privileges allow. */
export interface NodeFacts {
  /** The CPU architecture, as in `process.arch`. */
  arch: string;
  cgroupV2: boolean;
  /** Whether the runtime itself runs in a user namespace (rootless). */
  inUserNamespace: boolean;
  /** Whether there are users and groups other than root. */
  hasOtherUsers: boolean;
  /** The kernel settings that the node can't change, because they are its host's. */
  readOnlyProcPaths: readonly string[];
  /** Whether the node's /sys is read-only, because it is its host's. */
  isSysReadOnly: boolean;
  /** The runtime's bounding set. No container gets more. */
  capabilities: readonly string[];
  /** The path of mount(8). */
  mountBinary: string;
}

/** Namespaces that a container can share with its pod, by their names in /proc/PID/ns. */
export type SharedNamespace = "net" | "uts" | "ipc" | "pid" | "user";

/** What a process in a container depends on: the container's command, or one of `kubectl exec`. */
export interface ProcessInput {
  node: NodeFacts;
  security: LinuxContainerSecurityContext | undefined;
  args: readonly string[];
  env: Readonly<Record<string, string>>;
  cwd: string;
  user: User;
  terminal: boolean;
}

export interface SpecInput extends ProcessInput {
  /** The absolute path of the bundle. */
  bundle: string;
  /** Whether the image is the node's own file system. */
  isNodeRootfs: boolean;
  /** The namespaces of the pod, or of another container, that the container joins. */
  joins: readonly SharedNamespace[];
  /** The ID mapping, if the pod has a user namespace. */
  ids: IdRange | undefined;
  /** The container's volumes. Outer ones come before inner ones. */
  volumes: readonly Volume[];
  /** The contents of the file that a Localhost seccomp profile names. */
  seccompFile: string;
}

/** Paths in the bundle, relative to it. `bundle.ts` creates them. */
export const BUNDLE = {
  rootfs: "rootfs",
  volume: (index: number) => `volume-${index}`,
  namespace: (kind: SharedNamespace) => `namespace-${kind}`,
  device: (name: string) => `device-${name}`,
};

/**
 * Returns whether device files that the container creates must be unusable, since they would expose
 * the node's disks. containerd uses a device cgroup for this, which a node may not have, so all
 * writable mounts get the flag nodev instead. In a user namespace, mknod(2) fails anyway.
 */
export const needsNodev = ({
  security,
  node,
  ids,
}: Pick<SpecInput, "security" | "node" | "ids">): boolean =>
  !security?.privileged && !node.inUserNamespace && !ids;
