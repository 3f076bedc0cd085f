// Runs a component's bundle with the Node version that Flotilla installs, so that `npx flotilla` also works on a machine with
// Node 20. This file must not import any packages.
import { spawn, spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const MAJOR_NEEDED = 24;
const root = realpathSync(join(dirname(fileURLToPath(import.meta.url)), "../../.."));

/** In the repository, the package `node` brings the program. The published package depends on those of the platforms directly. */
function installedNode() {
  const { resolve } = createRequire(import.meta.url);
  for (const name of ["node", `node-linux-${process.arch}`]) {
    try {
      const program = join(dirname(resolve(`${name}/package.json`)), "bin/node");
      if (existsSync(program)) return program;
    } catch (error) {
      if (error.code !== "MODULE_NOT_FOUND") throw error;
    }
  }
  return undefined;
}

function pinnedNode() {
  if (Number(process.versions.node.split(".")[0]) >= MAJOR_NEEDED) return process.execPath;
  const pinned = installedNode();
  if (pinned) return pinned;
  process.stderr.write(
    `flotilla needs Node ${MAJOR_NEEDED}, and this is ${process.version}. Run "npm install" in ${root}: it installs the right version.\n`,
  );
  process.exit(1);
}

/** @param {string} bundle file name in dist/, without .mjs */
export async function launch(bundle) {
  const node = pinnedNode();
  const file = join(root, "dist", `${bundle}.mjs`);
  if (!existsSync(file)) build(node);
  // The command as the user typed it, which hints repeat so that they can be copied.
  process.env.FLOTILLA_COMMAND ??= process.env.npm_command === "exec" ? "npx flotilla" : process.argv[1];
  process.env.NODE_COMPILE_CACHE ??= join(root, "dist/.compile-cache");
  // To start another Node would take a third of the time that a short command needs.
  if (node === process.execPath) return void (await import(pathToFileURL(file).href));
  const child = spawn(node, [file, ...process.argv.slice(2)], { stdio: "inherit" });
  // The terminal sends Ctrl-C to both processes. We ignore it, and the component decides what to do.
  process.on("SIGINT", () => {});
  for (const signal of ["SIGTERM", "SIGHUP"]) process.on(signal, () => child.kill(signal));
  const code = await new Promise((resolve, reject) => {
    child.on("error", reject);
    child.on("exit", (code, signal) => resolve(code ?? (signal ? 128 + 9 : 1)));
  });
  process.exit(code);
}

function build(node) {
  const result = spawnSync(node, [join(root, "tools/build.mjs")], { stdio: ["ignore", "inherit", "inherit"], cwd: root });
  if (result.status !== 0) process.exit(1);
}
