// @ts-check
// Usage: node tools/run.mjs SCRIPT [ARGUMENT...]. Installs the npm packages if necessary, then runs
// a script with the pinned Node.js. This file runs before anything is installed, possibly on
// an older Node.js, so it is JavaScript and imports no packages.
import { spawnSync } from "node:child_process";
import { existsSync, statSync, utimesSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { installedNode, requireNode, runNode } from "../cli/bin/pinned-node.mjs";
import { isInstallDisabled } from "../cli/bin/system-packages.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));
/** npm writes this file at the end of each installation. */
const STAMP = "node_modules/.package-lock.json";

/** @param {string} path */
const modifiedMs = (path) => statSync(join(root, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/**
 * @param {string} message
 * @param {string} hint
 */
function fail(message, hint) {
  console.error(` ✗ ${message}\n   ${hint}`);
  process.exit(1);
}

function installDependencies() {
  const isInstalled = existsSync(join(root, "node_modules/.bin/flotilla"));
  if (
    isInstalled &&
    modifiedMs(STAMP) >= Math.max(modifiedMs("package.json"), modifiedMs("package-lock.json"))
  ) {
    return;
  }

  if (isInstallDisabled()) {
    if (!isInstalled) {
      fail(
        "the npm packages are missing, and automatic installation is disabled",
        "Install them with: npm install",
      );
    }
    return;
  }

  console.error(" • Installing packages (npm install)");
  // Without --no-save, npm could rewrite the lock file for this host's platform.
  const { status, error } = spawnSync("npm", ["install", "--no-save", "--loglevel=error"], {
    cwd: root,
    stdio: ["ignore", "ignore", "inherit"],
  });
  if (status !== 0) {
    fail(
      error?.message ?? "npm install failed",
      "Is the package registry reachable? Try `npm install` manually.",
    );
  }

  // npm doesn't touch the file if nothing had to be installed.
  if (modifiedMs(STAMP) > 0) utimesSync(join(root, STAMP), new Date(), new Date());
}

installDependencies();
const node = installedNode() ?? requireNode();
// Child processes that start with `#!/usr/bin/env node` get the same version.
if (node !== process.execPath) process.env.PATH = `${dirname(node)}${delimiter}${process.env.PATH}`;
await runNode(node, process.argv.slice(2));
