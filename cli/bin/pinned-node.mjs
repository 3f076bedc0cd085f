// @ts-check
// Finds and runs the Node.js version that Flotilla pins. This file runs on the host's Node.js,
// which may be an older one, and possibly before anything is installed, so it must not import any
// packages.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import net from "node:net";
import { constants } from "node:os";
import { join } from "node:path";

const REQUIRED_MAJOR = 26;

/**
 * Returns the binary from this host's platform package of Node.js. These packages are optional
 * dependencies, so npm installs at most one.
 * @returns {string | undefined}
 */
export function installedNode() {
  const platform = `${process.platform}-${process.arch}`;
  const name = platform === "darwin-arm64" ? `node-bin-${platform}` : `node-${platform}`;
  const directories = createRequire(import.meta.url).resolve.paths(name) ?? [];
  return directories
    .map((directory) => join(directory, name, "bin/node"))
    .find((binary) => existsSync(binary));
}

/**
 * Returns the running Node.js if it is recent enough, or else the installed one. Exits with a hint
 * if there is neither.
 * @returns {string}
 */
export function requireNode() {
  // The newest API that the components use. Some releases with a higher number lack it.
  if (Number.parseInt(process.versions.node, 10) >= REQUIRED_MAJOR && "BoundSocket" in net) {
    return process.execPath;
  }
  const installed = installedNode();
  if (installed) return installed;
  process.stderr.write(
    `Flotilla requires a current release of Node.js ${REQUIRED_MAJOR}, but this is ${process.version}. On Linux and macOS, "npm install --include=optional" installs it.\n`,
  );
  process.exit(1);
}

/**
 * Runs another Node.js binary in the foreground, and exits with its exit code. Like a shell, it
 * reports a signal as 128 plus its number.
 * @param {string} node
 * @param {string[]} args
 * @returns {Promise<never>}
 */
export async function runNode(node, args) {
  const child = spawn(node, args, { stdio: "inherit" });
  // The terminal sends Ctrl-C to both processes. The child decides what to do, and may have to
  // clean up first.
  process.on("SIGINT", () => {});
  process.on("SIGTERM", () => child.kill("SIGTERM"));
  process.on("SIGHUP", () => child.kill("SIGHUP"));
  await once(child, "exit");
  process.exit(child.signalCode ? 128 + constants.signals[child.signalCode] : child.exitCode);
}
