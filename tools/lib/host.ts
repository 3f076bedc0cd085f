// Prepares a new machine: it installs npm packages and system packages and starts a Docker engine. It runs on Node 20 and only
// uses node: modules, since nothing is installed yet.
import { spawn, spawnSync } from "node:child_process";
import { chmodSync, existsSync, openSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { installPackages, installSystemPackages, isRoot, onPath } from "../cluster/cli/bin/system-packages.mjs";

export const ROOT = dirname(dirname(fileURLToPath(import.meta.url)));
/** The Node version that the project uses. It exists after npmInstall. */
export const NODE = join(ROOT, "node_modules/node/bin/node");

/** Installs the npm packages if they are missing or older than the lock file. */
export function npmInstall(say) {
  const stamp = join(ROOT, "node_modules/.package-lock.json");
  const lock = join(ROOT, "package-lock.json");
  if (existsSync(NODE) && existsSync(stamp) && statSync(stamp).mtimeMs >= statSync(lock).mtimeMs) return;
  say("installing npm packages");
  run("npm", ["install", "--no-audit", "--no-fund", "--no-save", "--loglevel=error"]);
}

/**
 * Installs the tools for the machines' networks, and those of the tests. This needs root and Debian; otherwise it prints what is missing.
 * @param extra further commands, each with its Debian package
 */
export function systemPackages(say, extra = {}) {
  installCommands(say, { conntrack: "conntrack", busybox: "busybox-static", ...extra }, installSystemPackages);
}

/**
 * Installs the missing ones of these commands. Without root or apt-get, it prints how to install them.
 * @param commands each with the Debian package that provides it
 */
export function installCommands(say, commands, install = installPackages) {
  const tools = Object.entries(commands);
  const commandsOf = (wanted) => tools.flatMap(([command, name]) => (name === wanted ? [command] : []));
  const more = Object.fromEntries(tools.map(([, name]) => [name, () => commandsOf(name).every(onPath)]));
  const command = install(say, more);
  if (!command) return;
  if (isRoot && onPath("apt-get")) throw new Error(`packages could not be installed: ${command}`);
  say(`this host lacks programs; install them, for example with: ${command}`);
}

const dockerAnswers = () => spawnSync("docker", ["version", "--format", "{{.Server.Version}}"], { stdio: "ignore" }).status === 0;

/** On a busy machine, dockerd may take so long to start or to end. */
const DOCKERD_MS = 180_000;
const DOCKERD_LOOK_MS = 200;

/** Starts dockerd if no Docker engine answers. Returns a function that stops it, or undefined if one was already running. */
export async function ensureDocker(say) {
  if (dockerAnswers()) return undefined;
  if (!isRoot || !onPath("dockerd")) throw new Error("no Docker engine answers and none can be started here");
  say("starting dockerd");
  const log = openSync("/tmp/flotilla-dockerd.log", "a");
  const child = spawn("dockerd", [], { detached: true, stdio: ["ignore", log, log] });
  child.unref();
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  /** Waits until the engine has ended. Otherwise the next run might find it still there, and couldn't start its own. */
  const stop = async () => {
    child.kill("SIGTERM");
    for (const end = Date.now() + DOCKERD_MS; isRunning() && Date.now() < end; ) await sleep(DOCKERD_LOOK_MS);
  };
  for (const end = Date.now() + DOCKERD_MS; isRunning() && Date.now() < end; ) {
    if (dockerAnswers()) return stop;
    await sleep(DOCKERD_LOOK_MS);
  }
  const what = isRunning() ? `did not answer within ${DOCKERD_MS / 1000} s` : "has ended";
  await stop();
  throw new Error(`dockerd ${what}; its log is /tmp/flotilla-dockerd.log`);
}

/** Lets every user open /dev/net/tun, as udev does. Networks of clusters without root need it, and machines without udev keep it for root. */
export function openTun(say) {
  const tun = "/dev/net/tun";
  if (!isRoot || !existsSync(tun) || (statSync(tun).mode & 0o666) === 0o666) return;
  say(`letting all users open ${tun}`);
  chmodSync(tun, 0o666);
}

export function run(command, args, env = {}) {
  const result = spawnSync(command, args, { cwd: ROOT, stdio: ["ignore", "inherit", "inherit"], env: { ...process.env, ...env } });
  if (result.error) throw new Error(`${command} could not be run: ${result.error.message}`);
  if (result.status !== 0) throw new Error(`${command} ${args.join(" ")} exited with ${result.status ?? result.signal}`);
}

/**
 * Calls the default export of a source file with `args` in a process of our own Node, and returns the exit code that it resolves to.
 * Everything that was printed arrives first: a process that ends at once would lose what a pipe has not taken yet.
 */
export function runDefault(file, args, { cwd = ROOT } = {}) {
  const script = `
const main = (await import(${JSON.stringify(join(ROOT, file))})).default;
const code = await main(${JSON.stringify(args)}).catch((error) => (console.error(error.message), 2));
process.stdout.write("", () => process.exit(code));`;
  const result = spawnSync(NODE, ["--input-type=module", "-e", script], { cwd, stdio: ["ignore", "inherit", "inherit"] });
  return result.status ?? 1;
}
