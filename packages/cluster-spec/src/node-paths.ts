import { basename, dirname, join } from "node:path";
import type { Install } from "./install.ts";
import { type NodeLayout, nodeLayout } from "./layout.ts";

/** A node's paths as its components and its shell see them. They are kubeadm's. */
export const NODE_PATHS: NodeLayout = nodeLayout("/");

/** Where a node that shares its host with others has Flotilla's own files. They are read-only. */
export const FLOTILLA_PATHS = {
  /** Flotilla's installation. All other paths are below this directory or the next one. */
  installation: "/opt/flotilla",
  run: "/run/flotilla",
  releases: "/opt/flotilla/releases",
  /** Programs from the user's PATH, such as kubectl. */
  programs: "/opt/flotilla/programs",
  /** The commands of the components' images, such as kube-apiserver. */
  commands: "/opt/flotilla/commands",
  /** The registered images. This and the following directories are the same as in `Layout`. */
  images: "/run/flotilla/images",
  imageStore: "/run/flotilla/image-store",
  shared: "/run/flotilla/shared",
  nodeTools: "/run/flotilla/node",
  /** The credentials of the cluster autoscaler, on control plane nodes in the cloud. */
  autoscaler: "/run/flotilla/autoscaler",
  /**
   * The empty lock files that limit concurrent container starts. Only this directory is writable.
   */
  starts: "/run/flotilla/starts",
} as const;

const SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Flotilla's installation on a node that shares its host with others. */
export const NODE_INSTALL: Install = {
  node: `${FLOTILLA_PATHS.installation}/bin/node`,
  dist: `${FLOTILLA_PATHS.installation}/dist`,
  // Flotilla's image has small tools such as vi in the last directory.
  path: `${FLOTILLA_PATHS.installation}/bin:${FLOTILLA_PATHS.programs}:${SYSTEM_PATH}:/opt/busybox`,
};

/** Returns the path at which nodes have a program of an upstream release. */
export const locateOnNode = (program: string): string =>
  join(FLOTILLA_PATHS.releases, basename(dirname(program)), basename(program));

/**
 * The subdirectory of a node's directory in which a snapshot's files are staged before they replace
 * the node's.
 */
export const STAGING = ".staging";
