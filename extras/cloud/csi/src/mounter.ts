import { dirname } from "node:path";
import { run } from "@flotilla/process/command.ts";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";

/** Both calls may be repeated. */
export interface Mounter {
  /** Makes a volume's directory writable at `target`, which must exist. */
  mount(directory: string, target: string): Promise<void>;
  unmount(target: string): Promise<void>;
}

export const bindMounter: Mounter = {
  async mount(directory, target) {
    if (ownMountPoints().includes(target)) return;
    // A node has all volumes read-only. This only changes the driver's own mount of them.
    await run(["mount", "-o", "remount,bind,rw", dirname(directory)]);
    await run(["mount", "--bind", directory, target]);
  },
  async unmount(target) {
    if (ownMountPoints().includes(target)) await run(["umount", target]);
  },
};
