import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { hasLength, unlessErrorCode } from "@flotilla/base";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { readOwnership } from "@flotilla/process/owned-directory.ts";
import { currentContextIn } from "./kubeconfig-file.ts";

export const DEFAULT_NAME = "flotilla";

/**
 * Returns whether a directory holds a cluster, even a damaged one. A rejected `up` leaves a
 * directory without one.
 */
export function isCluster(directory: string): boolean {
  if (!["cluster.json", "nodes"].some((name) => existsSync(join(directory, name)))) return false;
  return unlessErrorCode(["EACCES"], () => readOwnership(directory, CLUSTER_DIRECTORY)) === "owned";
}

/** Returns the names of all clusters in a directory. */
export function clustersIn(dir: string): string[] {
  if (!existsSync(dir)) return [];
  return readdirSync(dir)
    .filter((name) => isCluster(join(dir, name)))
    .sort();
}

/**
 * Returns the cluster to use without --name: the cluster of the current kubectl context, or the
 * only cluster.
 * @param kubeconfigs the user's kubeconfig files, in kubectl's order
 */
export function defaultCluster(dir: string, kubeconfigs: readonly string[]): string {
  const clusters = clustersIn(dir);
  const selected =
    clusters.length > 1
      ? clusters.find((name) => `flotilla-${name}` === currentContextIn(kubeconfigs))
      : undefined;
  return selected ?? (hasLength(clusters, 1) ? clusters[0] : DEFAULT_NAME);
}
