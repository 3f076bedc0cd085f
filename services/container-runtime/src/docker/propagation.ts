import { readFileSync, realpathSync } from "node:fs";
import { type Mount, MountPropagation } from "@flotilla/cri/messages.ts";
import { findMount, type MountPoint, mountTable } from "@flotilla/process/mount-table.ts";

/**
 * Drops HostToContainer propagation from mounts where it has no effect.
 *
 * Docker refuses to start a container with this propagation if the source mount is private, as "/"
 * is on hosts without systemd. Private mounts don't propagate anyway, so nothing is lost.
 * containerd starts such containers, and monitoring agents that mount the whole host depend on it.
 */
export function dropIneffectivePropagation(mounts: Mount[], hostTable = readHostTable): Mount[] {
  const wantsPropagation = (mount: Mount) =>
    mount.propagation === MountPropagation.PROPAGATION_HOST_TO_CONTAINER;
  if (!mounts.some(wantsPropagation)) return mounts;
  const table = hostTable();
  return mounts.map((mount) =>
    wantsPropagation(mount) && findMount(table, realPath(mount.hostPath))?.propagates === false
      ? { ...mount, propagation: MountPropagation.PROPAGATION_PRIVATE }
      : mount,
  );
}

/**
 * Returns the mount table of the host's PID 1, which the daemon shares. If it is unreadable, the
 * list is empty and Docker decides.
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
