import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { type Clock, waitFor } from "@flotilla/base";
import type { Build } from "@flotilla/cluster-spec/build-copy.ts";
import { CLUSTER_DIRECTORY } from "@flotilla/process/cluster-directory.ts";
import { capture } from "@flotilla/process/command.ts";
import { claimDirectory } from "@flotilla/process/owned-directory.ts";
import { acceptsConnections } from "@flotilla/process/unix-socket.ts";
import { Channel } from "@flotilla/rpc";
import type { ClusterRequest } from "@flotilla/rpc/control";
import { findBuildCopy, getOwnBuild, prepareBuild } from "./cluster-build.ts";
import { requireClusterFormat } from "./cluster-format.ts";
import { Control } from "./control.ts";
import { dockerConfigDir } from "./docker-context.ts";
import { UsageError } from "./errors.ts";
import { isCluster } from "./select-cluster.ts";
import type { HostEnvironment, Settings } from "./settings.ts";

/**
 * How long to wait for flotillad to start. On an overloaded host, flotillad may need more than a
 * minute to start. An early exit is detected immediately.
 */
const START_TIMEOUT_MS = 180_000;

/** Connects to flotillad, and starts it if it is not running. */
export async function connectDaemon(
  settings: Settings,
  hostEnv: HostEnvironment,
  clock: Clock,
): Promise<Control> {
  requireClusterFormat(settings, hostEnv);
  if (!(await acceptsConnections(settings.controlSocket))) {
    await startDaemon(settings, hostEnv, clock);
  }
  return new Control(new Channel(`unix://${settings.controlSocket}`, { clock }));
}

const EXIT_TIMEOUT_MS = 5000;

/** Waits until flotillad has exited, which removes its socket. */
export async function waitForDaemonExit({ controlSocket }: Settings, clock: Clock): Promise<void> {
  const polling = { timeoutMs: EXIT_TIMEOUT_MS, intervalMs: 20 };
  await waitFor(clock, polling, () => !existsSync(controlSocket));
}

export const clusterExists = (settings: Settings): boolean => isCluster(settings.stateDir);

function daemonArguments(
  settings: Settings,
  hostEnv: HostEnvironment,
  { dist } = getOwnBuild(hostEnv),
): string[] {
  const args = [
    join(dist, "flotillad.mjs"),
    `--state-dir=${settings.stateDir}`,
    `--dist-dir=${dist}`,
  ];
  if (hostEnv.dockerHost?.startsWith("unix://")) {
    args.push(`--docker-endpoint=${hostEnv.dockerHost}`);
  }
  args.push(`--docker-config=${join(dockerConfigDir(hostEnv), "config.json")}`);
  return args;
}

const daemonEnvironment = (hostEnv: HostEnvironment): Record<string, string> => ({
  ...hostEnv.daemonFlags,
  PATH: hostEnv.path,
  HOME: hostEnv.home,
});

const DOCTOR_TIMEOUT_MS = 120_000;

/**
 * Checks this host with a dedicated flotillad process, which needs no cluster and has the same
 * environment as one that runs a cluster.
 * @returns the report, in the format of `settings.output`
 * @throws UsageError if `request` is invalid
 */
export async function runDoctor(
  settings: Settings,
  hostEnv: HostEnvironment,
  request: ClusterRequest,
): Promise<{ report: string; hasErrors: boolean }> {
  if (process.platform !== "linux") {
    throw new Error(
      "nodes are Linux namespaces, and this is not Linux. Use Docker instead: docker compose up",
    );
  }
  const argv = [
    process.execPath,
    ...daemonArguments(settings, hostEnv),
    `--doctor=${settings.output}`,
  ];
  const options = {
    stdin: JSON.stringify(request),
    env: daemonEnvironment(hostEnv),
    timeoutMs: DOCTOR_TIMEOUT_MS,
  };
  const { code, signal, stdout, stderr } = await capture(argv, options);
  if (stdout.length > 0) return { report: stdout.toString(), hasErrors: code !== 0 };
  const message =
    stderr.toString().trim().split("\n").map(toUserMessage).join("\n") ||
    `flotillad exited with ${code ?? signal}`;
  throw code === 2 ? new UsageError(message) : new Error(`could not check this host: ${message}`);
}

/**
 * Deletes the cluster with a dedicated flotillad process, because the running one may be busy, hung
 * or unable to start. It uses the build of Flotilla that created the cluster's resources. If that
 * build fails or is damaged, it falls back to this command's build.
 * @returns warnings about what remains
 */
export async function runRemoval(settings: Settings, hostEnv: HostEnvironment): Promise<string[]> {
  const removeWithOwnBuild = () => removeWith(getOwnBuild(hostEnv), settings, hostEnv);
  const copy = findBuildCopy(settings);
  if (!copy) return removeWithOwnBuild();
  return removeWith(copy, settings, hostEnv).catch(() =>
    existsSync(settings.stateDir) ? removeWithOwnBuild() : [],
  );
}

async function removeWith(
  build: Build,
  settings: Settings,
  hostEnv: HostEnvironment,
): Promise<string[]> {
  const child = spawn(build.node, [...daemonArguments(settings, hostEnv, build), "--remove"], {
    // It finishes even if this command is interrupted, or runs in a terminal that the cluster
    // provides.
    detached: true,
    stdio: ["ignore", "ignore", "pipe"],
    cwd: "/",
    env: daemonEnvironment(hostEnv),
  });
  const [log, [code, signal]] = await Promise.all([text(child.stderr), once(child, "close")]);
  const messages = log.split("\n").filter(Boolean).map(toUserMessage);
  if (code === 0) return messages;
  throw new Error(
    `could not delete the cluster: ${messages.join("\n") || `flotillad exited with ${code ?? signal}`}`,
  );
}

/**
 * Starts a process that deletes the cluster as soon as this process has exited, even by SIGKILL.
 * The new process waits for EOF on a pipe, which the kernel closes when this process exits.
 * @returns a function that cancels it
 */
export function removeAfterExit(settings: Settings, hostEnv: HostEnvironment): () => void {
  const removal = [process.execPath, ...daemonArguments(settings, hostEnv), "--remove"];
  const child = spawn("/bin/sh", ["-c", 'read -r _; exec "$@"', "sh", ...removal], {
    // In a session of its own, it gets no signal that is meant for this process group.
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    cwd: "/",
    env: daemonEnvironment(hostEnv),
  });
  child.unref();
  return () => child.kill("SIGKILL");
}

/** Turns a line of flotillad's log into a message for the user. */
function toUserMessage(line: string): string {
  try {
    const { level, msg, error, labels } = JSON.parse(line);
    if (level === "error" && error?.message) return error.message;
    return [msg, error?.message, labels?.join(", ")].filter(Boolean).join(": ");
  } catch {
    return line; // not from the logger, such as a message of Node itself
  }
}

async function startDaemon(
  settings: Settings,
  hostEnv: HostEnvironment,
  clock: Clock,
): Promise<void> {
  claimDirectory(settings.stateDir, CLUSTER_DIRECTORY);

  const build = await prepareBuild(settings, hostEnv, clock);

  mkdirSync(dirname(settings.daemonLog), { recursive: true });
  const log = openSync(settings.daemonLog, "a");
  const child = spawn(build.node, daemonArguments(settings, hostEnv, build), {
    detached: true,
    stdio: ["ignore", log, log],
    cwd: "/",
    env: { ...daemonEnvironment(hostEnv), ...hostEnv.proxies },
  });
  closeSync(log);
  child.unref();
  // Spawning fails, for example, on a file system that is mounted with noexec.
  await once(child, "spawn");

  const state = await waitFor(clock, { timeoutMs: START_TIMEOUT_MS, intervalMs: 20 }, async () => {
    if (await acceptsConnections(settings.controlSocket)) return "serving";
    // flotillad exits with 0 if another one was started concurrently. We then wait for that one.
    return child.signalCode !== null || (child.exitCode ?? 0) !== 0 ? "failed" : undefined;
  });
  if (state === "serving") return;

  child.kill();
  const tail = readFileSync(settings.daemonLog, "utf8")
    .trim()
    .split("\n")
    .slice(-3)
    .map(toUserMessage)
    .join("\n");
  throw new Error(`flotillad did not start; the end of ${settings.daemonLog}:\n${tail}`);
}
