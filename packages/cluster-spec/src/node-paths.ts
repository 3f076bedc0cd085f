import { join } from "node:path";
import { type NodeLayout, nodeLayout } from "./layout.ts";

/** A node's paths as its components and its shell see them. They are kubeadm's. */
export const NODE_PATHS: NodeLayout = nodeLayout("/");

/**
 * The directories that hold the files of Kubernetes. On a node of `flotilla up`, they are in the
 * node's directory on the host.
 */
export const KUBERNETES_DIRECTORIES = ["/etc/kubernetes", "/var/lib", "/var/log"];

/**
 * The subdirectory of a node's directory in which a snapshot's files are staged before they replace
 * the node's.
 */
export const STAGING = ".staging";

/** Whether an absolute, normalized path is `directory` or inside it. */
export const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(`${directory}/`);

/**
 * Returns the host's path of a file that a component on the node calls `path`. The cluster's state
 * has the same path for both.
 */
export const getHostPath = (layout: NodeLayout, path: string): string =>
  KUBERNETES_DIRECTORIES.some((directory) => isWithin(path, directory)) &&
  !isWithin(path, join(layout.root, "../.."))
    ? join(layout.root, path)
    : path;
