// Prepares the host for tests: installs system packages and starts a Docker engine.
import { spawn, spawnSync } from "node:child_process";
import { chmodSync, existsSync, openSync, statSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import {
  installPackages,
  installSystemPackages,
  isRoot,
  onPath,
} from "../../cluster/cli/bin/system-packages.mjs";
import type { Log } from "./command.ts";

/** Maps each command to the Debian package that provides it. */
export type Commands = Record<string, string>;

/**
 * Installs the tools that cluster networking and its tests require, and any extra commands. See
 * `installCommands`.
 */
export function installClusterTools(log: Log, extra: Commands = {}): void {
  installCommands(
    log,
    { conntrack: "conntrack", busybox: "busybox-static", ...extra },
    installSystemPackages,
  );
}

/**
 * Installs the commands that are missing. Without root or apt-get, it prints how to install them.
 * @throws Error if apt-get fails
 */
export function installCommands(log: Log, commands: Commands, install = installPackages): void {
  const entries = Object.entries(commands);
  const isInstalled = (requested: string) =>
    entries.every(([command, name]) => name !== requested || onPath(command));
  const manualCommand = install(
    log,
    Object.fromEntries(entries.map(([, name]) => [name, () => isInstalled(name)])),
  );
  if (!manualCommand) return;
  if (isRoot && onPath("apt-get")) throw new Error(`failed to install packages: ${manualCommand}`);
  log(`this host is missing required tools; install them, for example with: ${manualCommand}`);
}

const isDockerReachable = () =>
  spawnSync("docker", ["version", "--format", "{{.Server.Version}}"], { stdio: "ignore" })
    .status === 0;

/** How long dockerd may take to start or stop on a busy host. */
const DOCKERD_TIMEOUT_MS = 180_000;
const DOCKERD_POLL_INTERVAL_MS = 200;
const DOCKERD_LOG = "/tmp/flotilla-dockerd.log";

/** Stops what a function has started. */
export type Stop = () => Promise<void>;

/**
 * Starts dockerd unless a Docker engine is reachable. Returns a function that stops it, or
 * undefined if one was already running.
 */
export async function ensureDocker(log: Log): Promise<Stop | undefined> {
  if (isDockerReachable()) return undefined;
  if (!isRoot || !onPath("dockerd"))
    throw new Error("no Docker engine is reachable, and starting one requires root and dockerd");
  log("starting dockerd");
  const output = openSync(DOCKERD_LOG, "a");
  const child = spawn("dockerd", [], { detached: true, stdio: ["ignore", output, output] });
  child.unref();
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  // Waits for the exit. Otherwise the next run could find the engine still shutting down, and fail
  // to start its own.
  const stop = async () => {
    child.kill("SIGTERM");
    const deadline = Date.now() + DOCKERD_TIMEOUT_MS;
    while (isRunning() && Date.now() < deadline) await sleep(DOCKERD_POLL_INTERVAL_MS);
  };
  const deadline = Date.now() + DOCKERD_TIMEOUT_MS;
  while (isRunning() && Date.now() < deadline) {
    if (isDockerReachable()) return stop;
    await sleep(DOCKERD_POLL_INTERVAL_MS);
  }
  const problem = isRunning() ? `did not respond within ${DOCKERD_TIMEOUT_MS / 1000} s` : "exited";
  await stop();
  throw new Error(`dockerd ${problem}; see ${DOCKERD_LOG}`);
}

/**
 * Lets all users open /dev/net/tun, as udev does. Rootless clusters need it, and on hosts without
 * udev only root has access.
 */
export function allowTunAccess(log: Log): void {
  const tun = "/dev/net/tun";
  if (!isRoot || !existsSync(tun) || (statSync(tun).mode & 0o666) === 0o666) return;
  log(`allowing all users to open ${tun}`);
  chmodSync(tun, 0o666);
}
