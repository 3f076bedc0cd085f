// Decides which build runs a cluster. A new cluster gets a copy of this command's build, and keeps
// it until the user asks for another.

import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, errorMessage } from "@flotilla/base";
import type { Install } from "@flotilla/cluster-spec";
import {
  type Build,
  copyBuild,
  getBuildCopy,
  getCopyDirectory,
  hasIntactCopy,
  isCopyOf,
  isInImage,
} from "@flotilla/cluster-spec/build-copy.ts";
import { waitForLock } from "@flotilla/process/file-lock.ts";
import { isCluster } from "./select-cluster.ts";
import type { HostEnvironment, Settings } from "./settings.ts";

export const getOwnBuild = ({ dist }: HostEnvironment): Build => ({ node: process.execPath, dist });

/** Returns this command's build, with the PATH for the processes that it starts. */
export const getOwnInstall = (hostEnv: HostEnvironment): Install => ({
  ...getOwnBuild(hostEnv),
  path: hostEnv.path,
});

/** Returns whether a cluster exists, and runs another build than this command. */
export function hasOtherBuild({ stateDir }: Settings, hostEnv: HostEnvironment): boolean {
  const own = getOwnBuild(hostEnv);
  return !isInImage(own) && isCluster(stateDir) && !isCopyOf(own, stateDir);
}

/** Returns a cluster's copy, if it is intact and this user can trust it. */
export function findBuildCopy({ stateDir }: Settings): Build | undefined {
  const isOwn = statSync(stateDir, { throwIfNoEntry: false })?.uid === process.getuid?.();
  return isOwn && hasIntactCopy(stateDir) ? getBuildCopy(stateDir) : undefined;
}

/**
 * Returns the build from which a cluster's flotillad is started. If there is no cluster yet, it
 * makes the copy.
 * @throws Error if the copy can't be made, or is damaged
 */
export async function prepareBuild(
  settings: Settings,
  hostEnv: HostEnvironment,
  clock: Clock,
): Promise<Build> {
  const { name, stateDir } = settings;
  const own = getOwnBuild(hostEnv);
  if (isInImage(own)) return own;

  if (!isCluster(stateDir)) {
    await replaceBuild(settings, hostEnv, clock);
  } else if (!hasIntactCopy(stateDir)) {
    throw new Error(
      `the cluster's copy of Flotilla in ${getCopyDirectory(stateDir)} is missing or damaged. To replace it and keep the cluster's data, run: flotilla up --update-build --name ${name}`,
    );
  }
  return getBuildCopy(stateDir);
}

/**
 * Gives a cluster a copy of this command's build, unless it has one.
 * @throws Error if the copy can't be made
 */
export async function replaceBuild(
  { stateDir }: Settings,
  hostEnv: HostEnvironment,
  clock: Clock,
): Promise<void> {
  const own = getOwnBuild(hostEnv);
  mkdirSync(join(stateDir, "run"), { recursive: true, mode: 0o700 });
  const unlock = await waitForLock(clock, join(stateDir, "run/build.lock"), "exclusive");
  try {
    if (isCopyOf(own, stateDir)) return;
    await copyBuild(own, stateDir);
    precompile(own, getBuildCopy(stateDir));
  } catch (error) {
    const target = getCopyDirectory(stateDir);
    throw new Error(`could not copy Flotilla to ${target}: ${errorMessage(error)}`, {
      cause: error,
    });
  } finally {
    unlock();
  }
}

/** Deletes the copy that was made for a cluster which then wasn't created. */
export async function removeUnusedBuild({ stateDir }: Settings): Promise<void> {
  if (!isCluster(stateDir)) await rm(getCopyDirectory(stateDir), { recursive: true, force: true });
}

/**
 * Writes the missing code caches while flotillad prepares the nodes, which can't write them. The
 * npm package has none, because they depend on the architecture and on the version of Node.js.
 */
function precompile(own: Build, copy: Build): void {
  const script = join(own.dist, "precompile.mjs");
  if (!existsSync(script)) return;
  const hasCaches = readdirSync(copy.dist).some((name) => /^kubelet\..*\.cache$/.test(name));
  if (hasCaches) return;
  const child = spawn(own.node, [script, copy.dist], { stdio: "ignore" });
  child.on("error", () => {}); // The components also start without caches.
  child.unref();
}
