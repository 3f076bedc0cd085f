import { release } from "node:os";
import type { Step } from "@flotilla/linux/launcher/program.ts";

const AT_FDCWD = -100;
const O_CLOEXEC = 0x80000;
const O_PATH = 0x200000;
const RESOLVE_NO_MAGICLINKS = 2;
const RESOLVE_NO_SYMLINKS = 4;
const DESCRIPTOR = 110;

/** Whether the kernel is at least this version. */
export function kernelAtLeast(major: number, minor: number, kernel = release()): boolean {
  const [itsMajor = 0, itsMinor = 0] = kernel.split(".").map((part) => Number.parseInt(part, 10));
  return itsMajor > major || (itsMajor === major && itsMinor >= minor);
}

/**
 * Opens a file or directory, failing if its path contains a symlink. Requires Linux 5.6; on older kernels a container could still win the
 * race.
 * @returns the steps, and the path by which the file can be used after them
 */
export function openNoSymlinks(path: string, kernel = release()): { steps: Step[]; path: string } {
  if (!kernelAtLeast(5, 6, kernel)) return { steps: [], path };
  const how = Buffer.from(BigUint64Array.of(BigInt(O_PATH | O_CLOEXEC), 0n, BigInt(RESOLVE_NO_MAGICLINKS | RESOLVE_NO_SYMLINKS)).buffer);
  const steps: Step[] = [
    { call: "openat2", arguments: [AT_FDCWD, path, how, how.length] },
    { call: "dup3", arguments: ["@result", DESCRIPTOR, O_CLOEXEC] },
  ];
  return { steps, path: `/proc/self/fd/${DESCRIPTOR}` };
}
