import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { TestCluster } from "../../support/cluster.ts";

/** Upstream's program, and a folder with the definitions of its kinds. Both come from external-snapshotter. */
const [PROGRAM, DEFINITIONS] = ["snapshot-controller", "snapshot-kinds"];

/**
 * Adds snapshots of volumes to the cluster, if their controller is beside the suite. They are no part of Kubernetes, but the clusters of
 * upstream's own tests have them. Returns a function that ends the controller.
 */
export async function addSnapshots(programs: string, cluster: TestCluster): Promise<() => void> {
  const program = join(programs, PROGRAM);
  if (!existsSync(program)) return () => {};
  await cluster.kubectl("apply", "--server-side", "-f", join(programs, DEFINITIONS));
  const controller = spawn(program, [`--kubeconfig=${cluster.kubeconfig}`], { stdio: "ignore" });
  controller.on("error", (error) => console.error(`${program}: ${error.message}`));
  return () => controller.kill();
}
