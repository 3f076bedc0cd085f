import { mkdir, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { devicePath } from "@flotilla/cloud-api";
import { removeTree } from "@flotilla/process";
import type { Disks } from "./volumes.ts";

/**
 * Stores each volume as a directory. Attaching it creates a symlink under the node's
 * dev/disk/by-id.
 * @param dir contains the data of all volumes
 * @param nodesDir contains the root directories of all nodes
 */
export function directoryDisks(dir: string, nodesDir: string): Disks {
  const device = (volume: string, nodeName: string) => join(nodesDir, nodeName, devicePath(volume));
  const unplug = (volume: string, nodeName: string) =>
    rm(device(volume, nodeName), { force: true });
  return {
    async create(volume) {
      await mkdir(join(dir, volume), { recursive: true });
    },
    remove: (volume) => removeTree(join(dir, volume)),
    async plug(volume, nodeName) {
      await unplug(volume, nodeName);
      await mkdir(dirname(device(volume, nodeName)), { recursive: true });
      await symlink(join(dir, volume), device(volume, nodeName));
    },
    unplug,
  };
}
