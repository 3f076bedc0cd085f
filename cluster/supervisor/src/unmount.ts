import { existsSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import { mountsThatPropagate, ownMountPoints } from "@flotilla/process/mount-table.ts";

/** The volumes that the kubelet backs with a tmpfs, and repopulates if it is gone. */
const SECRETS = /\/volumes\/kubernetes\.io~(secret|downward-api|projected)\/[^/]+$/;

/** Unmounts everything below a directory, such as the volumes of killed pods. */
export const unmountAll = (dir: string, log: Logger): Promise<void> =>
  unmount(mountsBelow(dir), log);

/**
 * Unmounts everything below a directory that is about to be deleted. A recursive delete would
 * follow a remaining mount into files that aren't ours, such as the files of a hostPath volume.
 * @param entries relative paths, if only these are deleted. Their symlinks aren't followed
 * @throws Error if a mount remains
 */
export async function unmountForRemoval(dir: string, log: Logger, entries = [""]): Promise<void> {
  let mounts = mountsBelow(dir, entries);
  // A mount can hide others, which can only be unmounted after it.
  while (mounts.length > 0) {
    await unmount(mounts, log);
    const remaining = mountsBelow(dir, entries);
    if (remaining.length >= mounts.length) {
      throw new Error(`${remaining[0]} could not be unmounted, so ${dir} was not deleted`);
    }
    mounts = remaining;
  }
}

/**
 * Unmounts the Secrets and tokens of stopped pods. Nearly every pod has one, and each would keep
 * using host memory.
 */
export const unmountSecrets = (dir: string, log: Logger): Promise<void> =>
  unmount(
    mountsBelow(dir).filter((point) => SECRETS.test(point)),
    log,
  );

function mountsBelow(dir: string, entries = [""]): string[] {
  // The kernel lists mount points with symlinks resolved.
  const real = existsSync(dir) ? realpathSync(dir) : dir;
  const prefixes = entries.map((entry) => join(real, entry, "/"));
  return ownMountPoints().filter(
    (point) => point !== real && prefixes.some((prefix) => `${point}/`.startsWith(prefix)),
  );
}

async function unmount(points: readonly string[], log: Logger): Promise<void> {
  for (const point of mountsThatPropagate(points)) await run(["mount", "--make-rslave", point]);
  if (points.length === 0) return;
  // umount(8) continues after a failure.
  await run(["umount", "-l", ...points.toReversed()]).catch((error) =>
    log.warn("could not unmount", { error }),
  );
}
