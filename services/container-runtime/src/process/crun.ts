// The command line of crun (https://github.com/containers/crun), the OCI runtime that creates
// containers and runs commands in them.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { type NonEmpty, unlessErrorCode } from "@flotilla/base";
import { tool } from "@flotilla/cri";
import { mountFlags } from "@flotilla/linux/mounts.ts";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";
import { hasOtherUsers, inUserNamespace } from "@flotilla/process/proc.ts";
import { getBundlePath } from "./bundle.ts";
import type { ProcessContext } from "./context.ts";
import { boundingSet } from "./spec/capabilities.ts";
import type { NodeFacts } from "./spec/input.ts";

/** Files in a container's state directory. */
export const PID_FILE = "pid";
export const CONSOLE_SOCKET = "console";
const LOG_FILE = "crun.log";

export function readNodeFacts(): NodeFacts {
  return {
    arch: process.arch,
    cgroupV2: existsSync("/sys/fs/cgroup/cgroup.controllers"),
    inUserNamespace: inUserNamespace(),
    hasOtherUsers: hasOtherUsers(),
    readOnlyProcPaths: ownMountPoints().filter(
      (path) => path.startsWith("/proc/") && mountFlags(path).includes("ro"),
    ),
    isSysReadOnly: mountFlags("/sys").includes("ro"),
    capabilities: boundingSet(readFileSync("/proc/self/status", "utf8")),
    mountBinary: tool("mount"),
  };
}

/**
 * Returns the crun command with its global flags. crun runs in the container's cgroups, which the
 * runtime manages itself. They have to outlast the container, because they tell whether it was
 * OOM-killed, and a rootless node may have none.
 */
const crun = (rootDir: string): NonEmpty<string> => [
  tool("crun"),
  `--root=${rootDir}/crun`,
  "--cgroup-manager=disabled",
];

/**
 * Returns the command that creates a container, waits for it, deletes it, and exits with its exit
 * code.
 */
export function runCommand(
  { rootDir, node }: ProcessContext,
  id: string,
  dir: string,
  terminal: boolean,
): NonEmpty<string> {
  return [
    ...crun(rootDir),
    `--log=${dir}/${LOG_FILE}`,
    "run",
    `--bundle=${getBundlePath(dir)}`,
    `--pid-file=${dir}/${PID_FILE}`,
    // A user other than the host's root may only have 200 keys.
    ...(node.inUserNamespace ? ["--no-new-keyring"] : []),
    // The address of a socket is too short for the whole path. crun's working directory is the
    // bundle.
    ...(terminal ? [`--console-socket=../${CONSOLE_SOCKET}`] : []),
    id,
  ];
}

/**
 * Returns the command that starts a container, and exits while it keeps running. Errors go to
 * stderr.
 */
export function detachedRunCommand(
  { rootDir }: ProcessContext,
  id: string,
  dir: string,
): NonEmpty<string> {
  return [
    ...crun(rootDir),
    "run",
    "--detach",
    "--no-new-keyring",
    `--bundle=${getBundlePath(dir)}`,
    `--pid-file=${dir}/${PID_FILE}`,
    id,
  ];
}

/**
 * Returns the command that runs a process in a container, and exits with its exit code. Relative
 * paths start at its working directory.
 */
export function execCommand(
  { rootDir }: ProcessContext,
  id: string,
  processFile: string,
  consoleSocket?: string,
): NonEmpty<string> {
  return [
    ...crun(rootDir),
    "exec",
    `--process=${processFile}`,
    ...(consoleSocket ? [`--console-socket=${consoleSocket}`] : []),
    id,
  ];
}

/** Returns why crun couldn't create a container, or undefined if it logged no error. */
export function lastError(dir: string): string | undefined {
  const log = unlessErrorCode(["ENOENT"], () => readFileSync(`${dir}/${LOG_FILE}`, "utf8")) ?? "";
  return withoutTimestamps(log.trim().split("\n").at(-1) ?? "") || undefined;
}

export const withoutTimestamps = (message: string): string =>
  message.replace(/^(\d{4}-\S+Z: )+/gm, "");

/**
 * Removes the seccomp filters that crun has compiled. It doesn't sync them, so they may be damaged
 * after a power failure.
 */
export function clearCache(rootDir: string): void {
  rmSync(`${rootDir}/crun/.cache`, { recursive: true, force: true });
}

/**
 * Removes crun's state for a container. crun does that itself on exit, unless it was killed or has
 * detached.
 */
export function removeState({ rootDir }: ProcessContext, id: string): void {
  rmSync(`${rootDir}/crun/${id}`, { recursive: true, force: true });
}
