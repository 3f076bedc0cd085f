import { readdirSync } from "node:fs";

/** The device files that every container has, with their major and minor numbers. */
export const DEVICES = { null: [1, 3], zero: [1, 5], full: [1, 7], random: [1, 8], urandom: [1, 9], tty: [5, 0] } as const;

/** Lists the node's device files and directories that only privileged containers get. */
export function nodeDevices(): { containerPath: string; hostPath: string }[] {
  const standard = new Set([...Object.keys(DEVICES), "console", "core", "fd", "mqueue", "ptmx", "pts", "shm"]);
  return readdirSync("/dev", { withFileTypes: true })
    .filter((entry) => !standard.has(entry.name) && (entry.isCharacterDevice() || entry.isBlockDevice() || entry.isDirectory()))
    .map((entry) => ({ containerPath: `/dev/${entry.name}`, hostPath: `/dev/${entry.name}` }));
}
