// `npm start` creates a running cluster from a fresh clone. It runs on any Node from version 20 on, and only uses node: modules,
// because nothing is installed yet.
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, statSync, utimesSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { installSystemPackages, isInstallDisabled, onPath } from "../cluster/cli/bin/system-packages.mjs";

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const say = (text) => process.stderr.write(`${text}\n`);

function run(command, args, options = {}) {
  const result = spawnSync(command, args, { cwd: root, stdio: "inherit", ...options });
  if (result.error) return { ok: false, why: result.error.message };
  return { ok: result.status === 0, why: `${command} ${args.join(" ")} exited with ${result.status ?? result.signal}` };
}

function stop(why, next) {
  say(` ✗ ${why}`);
  if (next) say(`   ${next}`);
  process.exit(1);
}

const mtime = (path) => (existsSync(path) ? statSync(path).mtimeMs : 0);

/**
 * Installs the packages if package.json or the lock file is newer than the last installation, whose time npm records in a file.
 */
function installPackages() {
  const mark = join(root, "node_modules/.package-lock.json");
  const wanted = Math.max(mtime(join(root, "package.json")), mtime(join(root, "package-lock.json")));
  const complete = existsSync(join(root, "node_modules/node/bin/node")) && existsSync(join(root, "node_modules/.bin/flotilla"));
  if (complete && mtime(mark) >= wanted) return;
  if (isInstallDisabled()) {
    if (complete) return;
    stop("the npm packages of this checkout are missing, and installing is turned off", "Install them with: npm install");
  }
  say(" • Installing packages (npm install)");
  // Without --no-save, npm would write the packages for this machine's platform into the lock file.
  const result = run("npm", ["install", "--no-save", "--no-audit", "--no-fund", "--loglevel=error"], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  if (!result.ok) stop(result.why, "Is the package registry reachable? Try `npm install` manually.");
  // npm doesn't update the file's time if nothing had to be installed.
  if (existsSync(mark)) utimesSync(mark, new Date(), new Date());
  if (!existsSync(join(root, "node_modules/node/bin/node")))
    stop("npm did not install the pinned Node.js version", "Try: npm rebuild node");
}

function installSystem() {
  if (process.platform !== "linux") {
    stop("nodes are Linux network namespaces, and this is not Linux", "Use Docker instead: docker compose up");
  }
  const command = installSystemPackages((text) => say(` • ${text}`));
  if (command) stop("this host is missing tools that cluster networking requires", `Install them, for example with: ${command}`);
}

function newestSource(folder) {
  let newest = 0;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.name === "node_modules" || entry.name === "dist") continue;
    const path = join(folder, entry.name);
    if (entry.isDirectory()) newest = Math.max(newest, newestSource(path));
    else if (/\.(tsx?|mjs|json|css|html|svg)$/.test(entry.name)) newest = Math.max(newest, mtime(path));
  }
  return newest;
}

function build() {
  const sources = ["packages", "services", "cluster", "chaos", "learn", "extras", "tools"].map((folder) =>
    newestSource(join(root, folder)),
  );
  if (mtime(join(root, "dist/.built")) > Math.max(...sources)) return;
  say(" • Building the components");
  const result = run(join(root, "node_modules/node/bin/node"), [join(root, "tools/build.mjs")]);
  if (!result.ok) stop(result.why);
}

installPackages();
installSystem();
build();
if (process.argv[2] === "--prepare") process.exit(0);
if (!onPath("kubectl")) say(" • kubectl not found; install it from https://kubernetes.io/docs/tasks/tools/");
const result = spawnSync(join(root, "flotilla"), ["up", ...process.argv.slice(2)], {
  stdio: "inherit",
  env: { ...process.env, FLOTILLA_COMMAND: "./flotilla" },
});
process.exit(result.status ?? 1);
