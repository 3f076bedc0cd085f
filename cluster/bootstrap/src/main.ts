import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { runMain } from "@flotilla/process";
import { exitOnUncaughtError } from "@flotilla/process/terminal.ts";
import type { HostDeps } from "./dependencies.ts";
import { hostCommands } from "./host-commands.ts";
import { hostLayout } from "./layout.ts";
import { readNode } from "./node-file.ts";
import { runCommand } from "./run-command.ts";
import { createSupervisor } from "./supervisor.ts";
import { createCommandDeps } from "./system-deps.ts";

function hostDeps(): HostDeps {
  const { env } = process;
  return {
    ...createCommandDeps(env["FLOTILLA_COMMAND"] || "flotilla"),
    dist: dirname(fileURLToPath(import.meta.url)),
    path: `${env["PATH"] ?? ""}:/usr/sbin:/sbin`,
  };
}

if (process.argv[2] === "run") {
  process.argv.splice(2, 1);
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
