import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { unlessErrorCode } from "@flotilla/base";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { ownershipOf } from "@flotilla/process/owned-directory.ts";
import { currentContextIn } from "./kubeconfig-file.ts";

export const DEFAULT_NAME = "flotilla";

/** Whether a directory has a cluster, even a damaged one. An `up` that was refused leaves a directory without one. */
export function isCluster(directory: string): boolean {
  if (!["cluster.json", "machines"].some((name) => existsSync(join(directory, name)))) return false;
  return unlessErrorCode(["EACCES"], () => ownershipOf(directory, CLUSTER_DIRECTORY)) === "owned";
}

/** Returns the names of all clusters in a folder. */
export function clustersIn(folder: string): string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder)
    .filter((name) => isCluster(join(folder, name)))
    .sort();
}

/**
 * Returns the cluster that a command line without --name means: the one that kubectl talks to, or the only one there is.
 * @param kubeconfigs the user's kubeconfig files, in kubectl's order
 */
export function meantCluster(folder: string, kubeconfigs: readonly string[]): string {
  const clusters = clustersIn(folder);
  const selected = clusters.length > 1 ? clusters.find((name) => `flotilla-${name}` === currentContextIn(kubeconfigs)) : undefined;
  return selected ?? (clusters.length === 1 ? clusters[0]! : DEFAULT_NAME);
}
