import { mkdir, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { devicePath } from "@flotilla/cloud-api";
import { removeTree } from "@flotilla/process";
import type { Disks } from "./volumes.ts";

/**
 * Keeps each volume as a folder. A machine to which it is attached has a link to this folder where Linux has the links to disks.
 * @param folder with the data of all volumes
 * @param machines folder with the root folders of all machines
 */
export function diskFolders(folder: string, machines: string): Disks {
  const device = (volume: string, machine: string) => join(machines, machine, devicePath(volume));
  const unplug = (volume: string, machine: string) => rm(device(volume, machine), { force: true });
  return {
    async create(volume) {
      await mkdir(join(folder, volume), { recursive: true });
    },
    remove: (volume) => removeTree(join(folder, volume)),
    async plug(volume, machine) {
      await unplug(volume, machine);
      await mkdir(dirname(device(volume, machine)), { recursive: true });
      await symlink(join(folder, volume), device(volume, machine));
    },
    unplug,
  };
}
