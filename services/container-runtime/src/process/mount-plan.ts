import type { Overlay } from "./image-volumes.ts";

/** Flags of mount(2). */
export const MS = {
  RDONLY: 1,
  NOSUID: 2,
  NODEV: 4,
  NOEXEC: 8,
  REMOUNT: 32,
  BIND: 4096,
  REC: 16384,
  PRIVATE: 0x40000,
  SLAVE: 0x80000,
} as const;

export const RESTRICTED_FLAGS = MS.NOSUID | MS.NODEV | MS.NOEXEC;

/** A kernel file system in a container, such as /proc, or a node directory or file that every container gets. */
export interface KernelMount {
  /** Where it is in the container. */
  at: string;
  /** The file system type. If it is "bind", `source` is a symlink-free node path. */
  type: string;
  source: string;
  flags: number;
  options: string;
  isFile?: boolean;
  /** Whether the mount becomes read-only when all others have been made, since some of them are inside of it. */
  sealed?: boolean;
}

/** A volume, or another node file or directory that the pod requests. */
export interface VolumeMount {
  at: string;
  source: string;
  isFile: boolean;
  flags: number;
  /** Whether to include submounts (a recursive bind). */
  recursive: boolean;
  /**
   * Whether the start fails if `source` contains a symlink. Containers can write to its parent directories, and could otherwise swap in a
   * symlink after the kubelet has checked the path.
   */
  noSymlinks: boolean;
  /** Whether mounts propagate in both directions between the container and the node. */
  shared: boolean;
}

/** The root file system of a container. */
export interface RootPlan {
  /**
   * The image's layer directories, topmost first, which become the overlay's lower layers. If empty, the image's files are already in the
   * root directory, or it is assembled from `binds`.
   */
  lower: readonly string[];
  /** Node files and directories that are bind-mounted into the root directory. Both paths are node paths. */
  binds: readonly { source: string; target: string }[];
  /** Where the writable layer is: in the container's state directory, or in a tmpfs if that is part of the lower layer. */
  upper: "disk" | "tmpfs";
  upper_bytes_max: number;
  readonly: boolean;
  /** Whether device files that the container makes in its root can't be opened. */
  nodev: boolean;
  /** Directories to create in the container's root if they are missing. */
  directories: readonly string[];
  /** Images that are mounted as volumes. They are mounted first, because `volumes` show them. */
  overlays: readonly Overlay[];
  kernel: readonly KernelMount[];
  /** Outer ones come before inner ones. */
  volumes: readonly VolumeMount[];
  proc: KernelMount;
  /** Files that replace some of /proc. */
  procFiles: readonly VolumeMount[];
}
