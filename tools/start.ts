// `npm start` creates a running cluster from a fresh clone. Its arguments are passed to
// `flotilla up`.
// With --prepare, it only installs the system packages and builds the components.
import { spawnSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { installSystemPackages, onPath } from "../cli/bin/system-packages.mjs";
import { buildComponents, formatError, type Log } from "./lib/command.ts";
import { ROOT, workspaces } from "./lib/repository.ts";

const log: Log = (line) => console.error(` • ${line}`);

function fail(message: string, hint?: string): never {
  console.error(` ✗ ${message}`);
  if (hint) console.error(`   ${hint}`);
  process.exit(1);
}

function prepareHost(): void {
  if (process.platform !== "linux") {
    fail(
      "nodes are Linux network namespaces, and this is not Linux",
      "Use Docker instead: docker compose up",
    );
  }
  const command = installSystemPackages(log);
  if (command) {
    fail(
      "this host is missing tools that cluster networking requires",
      `Install them, for example with: ${command}`,
    );
  }
}

const modifiedMs = (path: string) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Returns when a source file below a directory was last modified. */
function lastChangeMs(directory: string): number {
  let latestMs = 0;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.name === "node_modules" || entry.name === "dist") continue;
    const path = join(directory, entry.name);
    if (entry.isDirectory()) {
      latestMs = Math.max(latestMs, lastChangeMs(path));
    } else if (/\.(tsx?|mjs|json|css|html|svg)$/.test(entry.name)) {
      latestMs = Math.max(latestMs, modifiedMs(path));
    }
  }
  return latestMs;
}

function buildIfStale(): void {
  const builtMs = modifiedMs(join(ROOT, "dist/.built"));
  const directories = ["tools", ...workspaces().map(({ directory }) => directory)];
  if (directories.every((directory) => lastChangeMs(join(ROOT, directory)) < builtMs)) return;
  log("Building the components");
  try {
    buildComponents();
  } catch (error) {
    fail(formatError(error));
  }
}

const args = process.argv.slice(2);
prepareHost();
buildIfStale();
if (args[0] !== "--prepare") {
  if (!onPath("kubectl")) {
    log("kubectl not found; install it from https://kubernetes.io/docs/tasks/tools/");
  }
  const env = { ...process.env, FLOTILLA_COMMAND: "./flotilla" };
  process.exitCode =
    spawnSync(join(ROOT, "flotilla"), ["up", ...args], { stdio: "inherit", env }).status ?? 1;
}
