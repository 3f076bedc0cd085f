// @ts-check
// Runs a component's bundle with the Node.js version that Flotilla installs, so that `npx flotilla`
// also works on a host with an older Node.js. This file must not import any packages.
import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { requireNode, runNode } from "./pinned-node.mjs";

const root = realpathSync(join(dirname(fileURLToPath(import.meta.url)), "../.."));

/** @param {string} bundle file name in dist/, without .mjs */
export async function launch(bundle) {
  const node = requireNode();
  const file = join(root, "dist", `${bundle}.mjs`);
  if (!existsSync(file)) build(node);
  // The command as the user typed it, which hints repeat so that they can be copied.
  process.env.FLOTILLA_COMMAND ??=
    process.env.npm_command === "exec" ? "npx flotilla" : process.argv[1];
  // Starting a second Node.js process would take a third of the time that a short command needs.
  if (node === process.execPath) return void (await import(pathToFileURL(file).href));
  await runNode(node, [file, ...process.argv.slice(2)]);
}

/** @param {string} node */
function build(node) {
  const result = spawnSync(node, [join(root, "tools/build/main.ts")], {
    stdio: ["ignore", "inherit", "inherit"],
    cwd: root,
  });
  if (result.status !== 0) process.exit(1);
}
