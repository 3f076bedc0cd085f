import { mkdir } from "node:fs/promises";
import { countMountsAt } from "@flotilla/process/mount-table.ts";
import { formatError } from "../errors.ts";
import type { Exec } from "../exec.ts";

export interface NfsShare {
  server: string;
  path: string;
  readOnly: boolean;
  mountOptions: readonly string[];
}

/**
 * The messages of mount(8) and of its helper for NFS if the kernel doesn't support the file system.
 */
const UNSUPPORTED_FS = /unknown filesystem type|No such device/;

/**
 * Mounts an NFS share, unless it is already mounted.
 * @throws Error, with a hint if the kernel doesn't support NFS
 */
export async function mountNfs(exec: Exec, share: NfsShare, target: string): Promise<void> {
  await mkdir(target, { recursive: true, mode: 0o750 });
  if (countMountsAt(target) > 0) return;
  const options = [...share.mountOptions, ...(share.readOnly ? ["ro"] : [])];
  const server = share.server.includes(":") ? `[${share.server}]` : share.server;
  const args = [
    "-t",
    "nfs",
    ...(options.length > 0 ? ["-o", options.join(",")] : []),
    `${server}:${share.path}`,
    target,
  ];
  try {
    await exec("mount", args);
  } catch (error) {
    const message = formatError(error);
    throw new Error(
      `mount failed: ${message}${UNSUPPORTED_FS.test(message) ? " (this node's kernel has no NFS client)" : ""}`,
      {
        cause: error,
      },
    );
  }
}
