// Usage: npm test -- --labs --in-docker [LAB …]. Runs the solutions of all labs, or of those named,
// in the cluster of docker-compose.yml.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { removeCluster, startCluster } from "./cluster.ts";

// Ctrl-C stops the labs, and then the cluster is deleted.
process.on("SIGINT", () => {});
try {
  const cluster = await startCluster();
  const labs = ["exec", cluster.getId(), "flotilla", "lab", "test", ...process.argv.slice(2)];
  const [code] = await once(spawn("docker", labs, { stdio: "inherit" }), "exit");
  process.exitCode = code ?? 1;
} finally {
  await removeCluster();
}
