import { mkdir, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { devicePath } from "@flotilla/cloud-api";
import { removeTree } from "@flotilla/process";
import type { Disks } from "./volumes.ts";

/**
 * Stores each volume as a directory. Attaching it creates a symlink under the node's dev/disk/by-id.
 * @param dir contains the data of all volumes
 * @param machines contains the root directories of all nodes
 */
export function directoryDisks(dir: string, machines: string): Disks {
  const device = (volume: string, machine: string) => join(machines, machine, devicePath(volume));
  const unplug = (volume: string, machine: string) => rm(device(volume, machine), { force: true });
  return {
    async create(volume) {
      await mkdir(join(dir, volume), { recursive: true });
    },
    remove: (volume) => removeTree(join(dir, volume)),
    async plug(volume, machine) {
      await unplug(volume, machine);
      await mkdir(dirname(device(volume, machine)), { recursive: true });
      await symlink(join(dir, volume), device(volume, machine));
    },
    unplug,
  };
}
