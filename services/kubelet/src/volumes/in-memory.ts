import { mkdir } from "node:fs/promises";
import type { Exec } from "../exec.ts";
import type { Pod } from "../pods/pod.ts";
import { hasFiles } from "./atomic-writer.ts";
import { isMountPoint } from "./mount-table.ts";

/**
 * Mounts a tmpfs, and returns whether this worked. A user namespace may not allow it, and the
 * volume is an ordinary directory then.
 * @param sizeBytes 0 means the kernel's default
 */
export type MountTmpfs = (path: string, sizeBytes: number) => Promise<boolean>;

/**
 * Returns a function that mounts a tmpfs. The `noswap` option keeps a tmpfs out of swap. Linux has
 * it since 6.4, and rejects it in a user namespace. The first mount detects support, so that later
 * ones don't run mount(8) twice.
 */
export function tmpfsMounter(exec: Exec): MountTmpfs {
  let hasNoSwap: boolean | undefined;
  return async (path, sizeBytes) => {
    const size = sizeBytes > 0 ? [`-osize=${sizeBytes}`] : [];
    const mount = (...options: string[]) =>
      exec("mount", ["-t", "tmpfs", ...size, ...options, "tmpfs", path]).then(
        () => true,
        () => false,
      );
    const isMounted = hasNoSwap !== false && (await mount("-onoswap"));
    hasNoSwap ??= isMounted;
    return isMounted || mount();
  };
}

/**
 * Mounts a tmpfs for a volume whose files are about to be written for the first time, or for the
 * first time after a reboot.
 * A volume that has files on the disk stays there. Running containers would keep seeing the covered
 * files, and so their tokens would expire.
 */
export async function ensureTmpfs(
  mountTmpfs: MountTmpfs,
  path: string,
  sizeBytes: () => number,
): Promise<void> {
  if (await hasFiles(path)) return;
  await mkdir(path, { recursive: true });
  if (!(await isMountPoint(path))) await mountTmpfs(path, sizeBytes());
}

/**
 * Returns whether a pod can use a tmpfs. One with a user namespace needs an ID-mapped mount, which
 * tmpfs supports since Linux 6.3.
 */
export const canUseTmpfs = ({ spec }: Pod, kernelVersion: string): boolean =>
  spec?.hostUsers !== false || kernelVersion.localeCompare("6.3", "en", { numeric: true }) >= 0;
