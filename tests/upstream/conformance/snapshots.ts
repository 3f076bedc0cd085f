import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { TestCluster } from "../../support/cluster.ts";

/** Upstream's binary and a directory with its CRDs, both from external-snapshotter. */
const CONTROLLER_BINARY = "snapshot-controller";
const CRD_DIR = "snapshot-kinds";

/**
 * Installs volume snapshot support if its controller is next to the suite. It isn't part of
 * Kubernetes, but upstream's test clusters have it. Returns a function that stops the controller.
 */
export async function addSnapshots(programs: string, cluster: TestCluster): Promise<() => void> {
  const binary = join(programs, CONTROLLER_BINARY);
  if (!existsSync(binary)) return () => {};
  await cluster.kubectl("apply", "--server-side", "-f", join(programs, CRD_DIR));
  const controller = spawn(binary, [`--kubeconfig=${cluster.kubeconfig}`], { stdio: "ignore" });
  controller.on("error", (error) => console.error(`${binary}: ${error.message}`));
  return () => controller.kill();
}
