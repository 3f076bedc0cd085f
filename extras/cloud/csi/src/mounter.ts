import { dirname } from "node:path";
import { run } from "@flotilla/process/command.ts";
import { ownMountPoints } from "@flotilla/process/mount-table.ts";

/** Mounts and unmounts volumes. Both calls are idempotent. */
export interface Mounter {
  /** Makes a volume's directory writable at `target`, which must exist. */
  mount(directory: string, target: string): Promise<void>;
  unmount(target: string): Promise<void>;
}

export const bindMounter: Mounter = {
  async mount(directory, target) {
    if (ownMountPoints().includes(target)) return;
    // A node has all volumes read-only. Only the new mount propagates from this namespace to it.
    const script = 'mount -o remount,bind,rw "$0" && mount --bind "$1" "$2"';
    const inNamespace = ["unshare", "--mount", "--propagation=unchanged"];
    await run([...inNamespace, "sh", "-c", script, dirname(directory), directory, target]);
  },
  async unmount(target) {
    if (ownMountPoints().includes(target)) await run(["umount", target]);
  },
};
