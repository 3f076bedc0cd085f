// Prepares the host for tests: installs system packages and starts a Docker engine.
import { spawn, spawnSync } from "node:child_process";
import { chmodSync, chownSync, existsSync, openSync, statSync } from "node:fs";
import { waitFor } from "@flotilla/base";
import { realClock } from "@flotilla/testing/real-clock.ts";
import { installSystemPackages, isRoot, onPath } from "../../cli/bin/system-packages.mjs";
import type { Log } from "./command.ts";

/**
 * Installs the tools that clusters and their tests require. Without root or apt-get, it prints how
 * to install them.
 * @throws Error if apt-get fails
 */
export function installClusterTools(log: Log): void {
  const manualCommand = installSystemPackages(log, {
    "busybox-static": () => onPath("busybox"),
  });
  if (!manualCommand) return;
  if (isRoot && onPath("apt-get")) throw new Error(`failed to install packages: ${manualCommand}`);
  log(`this host is missing required tools; install them, for example with: ${manualCommand}`);
}

export const isDockerReachable = (): boolean =>
  spawnSync("docker", ["version", "--format", "{{.Server.Version}}"], { stdio: "ignore" })
    .status === 0;

/** How long dockerd may take to start or stop on a busy host. */
const DOCKERD_TIMEOUT_MS = 180_000;
const DOCKERD_WAIT = { intervalMs: 200, timeoutMs: DOCKERD_TIMEOUT_MS };
const DOCKERD_LOG = "/tmp/flotilla-dockerd.log";

/** Stops what a function has started. */
export type Stop = () => Promise<void>;

/**
 * Starts dockerd unless a Docker engine is reachable. Returns a function that stops it, or
 * undefined if one was already running.
 */
export async function ensureDocker(log: Log): Promise<Stop | undefined> {
  if (isDockerReachable()) return undefined;
  if (process.env["DOCKER_HOST"]) throw new Error("the engine at DOCKER_HOST is unreachable");
  if (!isRoot || !onPath("dockerd")) {
    throw new Error("no Docker engine is reachable, and starting one requires root and dockerd");
  }
  log("starting dockerd");
  const output = openSync(DOCKERD_LOG, "a");
  const child = spawn("dockerd", [], { detached: true, stdio: ["ignore", output, output] });
  child.unref();
  process.once("exit", () => child.kill("SIGTERM"));
  const isRunning = () => child.exitCode === null && child.signalCode === null;
  // Waits for the exit. Otherwise the next run could find the engine still shutting down, and fail
  // to start its own.
  const stop = async () => {
    child.kill("SIGTERM");
    await waitFor(realClock, DOCKERD_WAIT, () => !isRunning());
  };
  const hasSettled = await waitFor(
    realClock,
    DOCKERD_WAIT,
    () => !isRunning() || isDockerReachable(),
  );
  if (hasSettled && isRunning()) return stop;

  const problem = isRunning() ? `did not respond within ${DOCKERD_TIMEOUT_MS / 1000} s` : "exited";
  await stop();
  throw new Error(`dockerd ${problem}; see ${DOCKERD_LOG}`);
}

const NOBODY_GID = 65534;

/**
 * Lets the group of the user nobody open /dev/net/tun until this process exits. Rootless clusters
 * need it, and on hosts without udev only root has access.
 */
export function lendTunToNobody(log: Log): void {
  const tun = "/dev/net/tun";
  if (!isRoot || !existsSync(tun)) return;
  const { mode, uid, gid } = statSync(tun);
  if ((mode & 0o006) === 0o006) return;

  log(`letting group ${NOBODY_GID} open ${tun} until the tests end`);
  chownSync(tun, uid, NOBODY_GID);
  chmodSync(tun, mode | 0o060);
  process.once("exit", () => {
    chmodSync(tun, mode);
    chownSync(tun, uid, gid);
  });
}
