import { readFileSync } from "node:fs";
import type { Logger } from "@flotilla/base";
import { run } from "@flotilla/process/command.ts";
import { findMount, mountTable } from "@flotilla/process/mount-table.ts";

/**
 * Makes a directory a shared mount, so that CSI drivers can mount volumes there from their
 * containers (mountPropagation: Bidirectional). Upstream's kubelet does this with its root
 * directory. `unmountAll` reverts it.
 */
export async function shareMounts(dir: string, log: Logger): Promise<void> {
  if (findMount(mountTable(readFileSync("/proc/self/mountinfo", "utf8")), dir)?.shared) return;
  try {
    await run(["mount", "--bind", dir, dir]);
    await run(["mount", "--make-shared", dir]);
  } catch (error) {
    log.warn("drivers in containers can't mount volumes", { error });
  }
}
