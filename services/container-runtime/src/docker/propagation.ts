import { readFileSync, realpathSync } from "node:fs";
import { type Mount, MountPropagation } from "@flotilla/cri/messages.ts";
import { type MountPoint, mountOf, mountTable } from "@flotilla/process/mount-table.ts";

/**
 * Removes the propagation HostToContainer from mounts where it has no effect.
 *
 * Docker refuses to start a container with this propagation if the folder's mount is private on the host, as "/" is on hosts
 * without systemd. Private mounts don't pass on other mounts, so nothing is lost. containerd starts such containers, and
 * monitoring agents that mount the whole host need this.
 */
export function withoutVainPropagation(mounts: Mount[], hostTable = readHostTable): Mount[] {
  const asks = (mount: Mount) => mount.propagation === MountPropagation.PROPAGATION_HOST_TO_CONTAINER;
  if (!mounts.some(asks)) return mounts;
  const table = hostTable();
  return mounts.map((mount) =>
    asks(mount) && mountOf(table, realPath(mount.hostPath))?.propagates === false
      ? { ...mount, propagation: MountPropagation.PROPAGATION_PRIVATE }
      : mount,
  );
}

/**
 * Returns the mounts of the host's first process, which are those of the daemon. Without the permission to read them the list is
 * empty, and Docker decides.
 */
function readHostTable(): MountPoint[] {
  try {
    return mountTable(readFileSync("/proc/1/mountinfo", "utf8"));
  } catch {
    return [];
  }
}

function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path; // Docker reports a path that can't be mounted
  }
}
