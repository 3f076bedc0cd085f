/** The machines of one cluster, with what connects and describes them. Start with `cluster.ts`. */
export { cloudAccess } from "./cloud-access.ts";
export { Cluster, type ClusterPorts } from "./cluster.ts";
export { findTarget, type Target } from "./find-target.ts";
export { claimSharedImages, removeSharedImages } from "./shared-images.ts";
