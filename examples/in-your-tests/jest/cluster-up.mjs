// Jest calls this once before all tests. They share the cluster, and each test should use a
// namespace of its own.
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FlotillaContainer } from "@flotilla/testcontainers";

export default async function clusterUp() {
  const cluster = await new FlotillaContainer().withWorkers(2).start();
  const kubeconfig = join(mkdtempSync(join(tmpdir(), "cluster-")), "kubeconfig");
  writeFileSync(kubeconfig, await cluster.getKubeConfig());
  process.env.KUBECONFIG = kubeconfig; // The processes in which tests run inherit it.
  globalThis.cluster = cluster; // cluster-down.mjs runs in this process.
}
