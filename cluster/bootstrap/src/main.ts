import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { type BaseDeps, runMain } from "@flotilla/process";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import type { HostDeps } from "./dependencies.ts";
import { hostCommands } from "./host-commands.ts";
import { hostLayout } from "./layout.ts";
import { readNode } from "./node-file.ts";
import { POD_FLAGS, startPodNode } from "./pod/pod-node.ts";
import { runCommand } from "./run-command.ts";
import { createSupervisor } from "./supervisor.ts";
import { createCommandDeps } from "./system-deps.ts";

function hostDeps(base?: BaseDeps): HostDeps {
  const { env } = process;
  return {
    ...createCommandDeps(env["FLOTILLA_COMMAND"] || "flotilla", base),
    dist: dirname(fileURLToPath(import.meta.url)),
    path: `${env["PATH"] ?? ""}:/usr/sbin:/sbin`,
  };
}

const [, , service] = process.argv;
if (service === "run" || service === "pod") process.argv.splice(2, 1);
if (service === "pod") {
  await runMain(
    "pod",
    "Runs a node in this pod of another Kubernetes cluster.",
    POD_FLAGS,
    (flags, deps) => startPodNode(hostDeps(deps), flags),
  );
} else if (service === "run") {
  await runMain(
    "host",
    "Keeps the kubelet and the container runtime of this host running.",
    {},
    async (_, deps) => {
      const { nodeFile } = hostLayout("");
      const node = readNode(nodeFile);
      if (!node) {
        throw new Error(
          `${nodeFile} is missing: this host isn't a node. Run 'flotilla join' first`,
        );
      }
      return createSupervisor(hostLayout(node.name), node.name, deps);
    },
  );
} else {
  exitOnUncaughtError();
  const deps = hostDeps();
  process.exit(await runCommand(hostCommands(deps), process.argv.slice(2), deps.terminal));
}
