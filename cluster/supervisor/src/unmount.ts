import { existsSync, realpathSync } from "node:fs";
import type { Logger } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import { mountsThatPropagate, ownMountPoints } from "@flotilla/process/mount-table.ts";

/** The volumes for which kubelets mount a tmpfs, and whose files they write again if it is gone. */
const SECRETS = /\/volumes\/kubernetes\.io~(secret|downward-api|projected)\/[^/]+$/;

/** Unmounts everything below a folder, such as volumes that are left from pods that were killed. */
export const unmountAll = (folder: string, log: Logger): Promise<void> => unmount(mountsBelow(folder), log);

/**
 * Unmounts everything below a directory that is about to be deleted. A recursive delete would follow a remaining mount into files that
 * aren't ours, such as those of a hostPath volume.
 * @throws Error if a mount remains
 */
export async function unmountForRemoval(folder: string, log: Logger): Promise<void> {
  let mounts = mountsBelow(folder);
  // A mount can hide others, which can only be unmounted after it.
  while (mounts.length > 0) {
    await unmount(mounts, log);
    const left = mountsBelow(folder);
    if (left.length >= mounts.length) throw new Error(`${left[0]} could not be unmounted, so ${folder} was not deleted`);
    mounts = left;
  }
}

/** Unmounts the Secrets and tokens of pods that don't run any more. Nearly every pod has one, which would stay in the host's memory. */
export const unmountSecrets = (folder: string, log: Logger): Promise<void> =>
  unmount(
    mountsBelow(folder).filter((point) => SECRETS.test(point)),
    log,
  );

function mountsBelow(folder: string): string[] {
  // The kernel lists paths without links.
  const real = existsSync(folder) ? realpathSync(folder) : folder;
  return ownMountPoints().filter((point) => point.startsWith(`${real}/`));
}

async function unmount(points: readonly string[], log: Logger): Promise<void> {
  for (const point of mountsThatPropagate(points)) await run(["mount", "--make-rslave", point]);
  for (const point of points.toReversed()) await run(["umount", "-l", point]).catch((error) => log.warn("could not unmount", { error }));
}
