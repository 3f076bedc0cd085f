import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { until } from "@flotilla/testing";
import { helm } from "@flotilla/testing/clients.ts";
import type { TestCluster } from "../../support/cluster.ts";
import type { Image } from "../../support/mirror.ts";
import { ok } from "../../support/run.ts";

/** An addon with its real programs. Its methods get the cluster in the addon's namespace. */
export interface Addon {
  namespace: string;
  /** What stands in for its public images, by their full names. */
  getImages(): Promise<Record<string, Image>>;
  install(cluster: TestCluster): Promise<void>;
  /**
   * Makes a change, and waits until the addon has acted on it.
   * @param unique a DNS label that no earlier call has had, so that stale state can't pass
   */
  use(cluster: TestCluster, unique: string): Promise<void>;
  uninstall(cluster: TestCluster): Promise<void>;
}

/** Checks out one directory of a project's release from GitHub, and resolves to its path. */
export async function checkOut(
  cluster: TestCluster,
  { repository, tag, directory }: { repository: string; tag: string; directory: string },
): Promise<string> {
  const clone = mkdtempSync(join(cluster.home, "clone-"));
  const partial = ["--depth=1", "--filter=blob:none", "--sparse"];
  await ok("git", [
    "clone",
    ...partial,
    `--branch=${tag}`,
    `https://github.com/${repository}`,
    clone,
  ]);
  await ok("git", ["-C", clone, "sparse-checkout", "set", directory]);
  return join(clone, directory);
}

export async function runHelm(cluster: TestCluster, ...args: string[]): Promise<void> {
  await ok(helm(), [...args, "--wait"], { env: cluster.environment });
}

/** Applies a manifest. It retries, because the cluster may be recovering from a failure. */
export async function applyEventually(cluster: TestCluster, manifest: string): Promise<void> {
  await until(() => cluster.apply(manifest));
}
