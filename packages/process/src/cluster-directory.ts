import type { DirectoryKind } from "./owned-directory.ts";

/**
 * The state directory of a local cluster. The CLI and flotillad must agree on how it is recognized.
 */
export const CLUSTER_DIRECTORY: DirectoryKind = {
  description: "the state directory of a Flotilla cluster",
  marker: ".flotilla-cluster",
};
