import { existsSync, readdirSync } from "node:fs";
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
  return readdirSync("/dev", { withFileTypes: true })
    .filter(
      (entry) =>
        !standard.has(entry.name) &&
        (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isDirectory()) &&
        !isSpareLoopDevice(entry.name),
    )
    .map((entry) => ({ containerPath: `/dev/${entry.name}`, hostPath: `/dev/${entry.name}` }));
}

/**
 * A node has hundreds of files for loop devices that the kernel may create later. Each would cost a
 * container two mounts.
 */
const isSpareLoopDevice = (name: string): boolean =>
  /^loop\d+$/.test(name) && !existsSync(`/sys/block/${name}`);
