import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { resolve } from "node:path";
import { DEVICES } from "./spec/input.ts";

/** Lists the node's device files and directories that only privileged containers get. */
export function nodeDevices(): { containerPath: string; hostPath: string }[] {
  const standard = new Set([
    ...Object.keys(DEVICES),
    "console",
    "core",
    "fd",
    "mqueue",
    "ptmx",
    "pts",
    "shm",
  ]);
  const entries = readdirSync("/dev", { withFileTypes: true });
  // A node's first loop devices also have short names, which losetup(8) tries first.
  const links = entries
    .filter((entry) => entry.isSymbolicLink() && /^loop\d+$/.test(entry.name))
    .map(({ name }) => ({
      containerPath: `/dev/${name}`,
      hostPath: resolve("/dev", readlinkSync(`/dev/${name}`)),
    }));
  const isLinked = (name: string) => links.some(({ hostPath }) => hostPath === `/dev/${name}`);

  const devices = entries
    .filter(
      (entry) =>
        !standard.has(entry.name) &&
        (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isDirectory()) &&
        (!isSpareLoopDevice(entry.name) || isLinked(entry.name)),
    )
    .map((entry) => ({ containerPath: `/dev/${entry.name}`, hostPath: `/dev/${entry.name}` }));
  return [...devices, ...links];
}

/**
 * Returns whether a device file belongs to a loop device that doesn't exist yet. A node has
 * hundreds of files for loop devices that the kernel may create later. Each would cost a container
 * two mounts.
 */
const isSpareLoopDevice = (name: string): boolean =>
  /^loop\d+$/.test(name) && !existsSync(`/sys/block/${name}`);
