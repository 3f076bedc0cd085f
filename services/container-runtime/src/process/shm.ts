import { mkdirSync } from "node:fs";
import { detachMount, MS, mount } from "@flotilla/linux/mounts.ts";
import { countMountsAt } from "@flotilla/process/mount-table.ts";
import type { ProcessContext } from "./context.ts";
import type { SandboxState } from "./state.ts";
import { getIdRange } from "./user-namespace.ts";

/** containerd's and Docker's size of /dev/shm. */
const SHM_BYTES = 64 * 1024 * 1024;

/**
 * Returns the directory that all containers of a pod have as /dev/shm. It is mounted for the first
 * one, and outlasts their restarts.
 */
export function getShmDirectory(
  { sandboxStore }: ProcessContext,
  { id, config }: SandboxState,
): string {
  const path = sandboxStore.path(id, "shm");
  const isNew = mkdirSync(path, { recursive: true }) !== undefined;
  if (isNew || countMountsAt(path) === 0) {
    const root = getIdRange(config)?.first ?? 0;
    mount(
      "shm",
      path,
      "tmpfs",
      MS.NOSUID | MS.NODEV | MS.NOEXEC,
      `mode=1777,size=${SHM_BYTES},uid=${root},gid=${root}`,
    );
  }
  return path;
}

export function unmountShm({ sandboxStore }: ProcessContext, { id }: SandboxState): void {
  const path = sandboxStore.path(id, "shm");
  if (countMountsAt(path) > 0) detachMount(path);
}
