import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { createInterface } from "node:readline/promises";
import { fileURLToPath } from "node:url";
import { createClient } from "@flotilla/client";
import { type BaseDeps, createLogger, runMain, systemClock, systemRandom } from "@flotilla/process";
import { CommanderError, InvalidArgumentError } from "commander";
import { hostCommands } from "./commands.ts";
import type { HostDeps } from "./dependencies.ts";
import { hostLayout } from "./layout.ts";
import { readNode } from "./node-file.ts";
import type { Terminal } from "./output.ts";
import { POD_FLAGS, startPodNode } from "./pod/pod-node.ts";
import { createSupervisor } from "./supervisor.ts";

const terminal: Terminal = {
  print: (line) => void process.stdout.write(`${line}\n`),
  warn: (line) => void process.stderr.write(`${line}\n`),
  async prompt(question) {
    const lines = createInterface({ input: process.stdin, output: process.stdout });
    // Without a TTY, stdin may close before the user responds.
    const exited = new Promise<string>((resolve) => lines.once("close", () => resolve("")));
    return Promise.race([lines.question(question), exited]).finally(() => lines.close());
  },
};

function hostDeps(base: BaseDeps): HostDeps {
  const { env } = process;
  return {
    ...base,
    terminal,
    dist: dirname(fileURLToPath(import.meta.url)),
    path: `${env["PATH"] ?? ""}:/usr/sbin:/sbin`,
    program: env["FLOTILLA_COMMAND"] || "flotilla",
    connect: (config) =>
      createClient(
        { ...base, readFile: (path) => readFileSync(path, "utf8") },
        { ...config, userAgent: "flotilla" },
      ),
  };
}

/** Runs a command. The exit code on failure is 1, as in kubeadm. */
async function runCommand(): Promise<void> {
  const deps = hostDeps({
    clock: systemClock,
    random: systemRandom,
    log: createLogger("host", -1),
  });
  let level = 0;
  try {
    await hostCommands(deps, (text) => (level = Number(text))).parseAsync(process.argv);
    process.exit(0);
  } catch (error) {
    // Commander has already printed its errors, except for arguments that the commands parse
    // themselves.
    if (error instanceof CommanderError && !(error instanceof InvalidArgumentError))
      process.exit(error.exitCode);
    const { message, stack } = error as Error;
    terminal.warn(
      `error: ${level < 5 ? `${message}\nTo see the stack trace of this error execute with --v=5 or higher` : stack}`,
    );
    process.exit(1);
  }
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
      if (!node)
        throw new Error(
          `${nodeFile} is missing: this host isn't a node. Run 'flotilla join' first`,
        );
      return createSupervisor(hostLayout(node.name), node.name, deps);
    },
  );
} else {
  await runCommand();
}
