// Usage: npm test -- --labs --in-docker [LAB …]. Runs the solutions of all labs, or of those named, in a single-container cluster.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { FlotillaContainer } from "@flotilla/testcontainers";
import * as clients from "@flotilla/testing/clients.ts";
import { ok } from "../../support/run.ts";

/** FLOTILLA_IMAGE names an existing image. Otherwise one is built from the host's binaries. */
const given = process.env["FLOTILLA_IMAGE"];
const image = given ?? "flotilla/node:labs";
if (!given) await ok("sh", ["deploy/build-image.sh", image], { env: { KUBECTL: clients.kubectl() } });

process.env["TESTCONTAINERS_RYUK_DISABLED"] = "true"; // the container that would clean up comes from Docker Hub
const cluster = await new FlotillaContainer(image).withControlPlanes(3).withWorkers(2).withOptions("--failover=fast").start();
// Ctrl-C stops the labs, and then the cluster is deleted.
process.on("SIGINT", () => {});
try {
  const labs = ["exec", cluster.getId(), "flotilla", "lab", "test", ...process.argv.slice(2)];
  const [code] = await once(spawn("docker", labs, { stdio: "inherit" }), "exit");
  process.exitCode = code ?? 1;
} finally {
  await cluster.stop();
  if (!given) await ok("docker", ["rmi", image]);
}
