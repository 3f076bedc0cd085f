/** One cluster: its nodes, network and state. Start with `cluster.ts`. */
export { cloudAccess } from "./cloud-access.ts";
export { Cluster, type ClusterDeps, type LaunchOptions } from "./cluster.ts";
export { findTarget, type Target } from "./find-target.ts";
export { claimSharedImages, removeSharedImages } from "./shared-images.ts";
