import { statfsSync } from "node:fs";
import { type Clock, siBytes } from "@flotilla/base";
import { UsageError } from "@flotilla/control/errors.ts";

/**
 * A node's disk fails if the host's is full, so snapshots leave this much free, or a twentieth of a
 * small disk.
 */
const MAX_RESERVED_BYTES = 512 * 2 ** 20;
const POLL_INTERVAL_MS = 25;

/**
 * Returns how much may be written to the file system that has this path. It is negative if the
 * reserve is in use.
 */
export function usableSpaceBytes(path: string): number {
  const { bavail, blocks, bsize } = statfsSync(path);
  return bavail * bsize - Math.min(MAX_RESERVED_BYTES, (blocks * bsize) / 20);
}

/**
 * Checks that the disk of a path has room for this many bytes.
 * @throws UsageError
 */
export function requireSpace(path: string, sizeBytes: number): void {
  const missingBytes = sizeBytes - usableSpaceBytes(path);
  if (missingBytes > 0) {
    throw new UsageError(
      `the disk with ${path} is too full: free up ${siBytes(Math.ceil(missingBytes))}`,
    );
  }
}

/** Runs `task` with a signal that also aborts when the disk with `path` is about to be full. */
export async function withDiskSpaceGuard<T>(
  clock: Clock,
  path: string,
  canceled: AbortSignal,
  task: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const full = new AbortController();
  const check = () => {
    if (usableSpaceBytes(path) < 0) full.abort(new UsageError(`the disk with ${path} is too full`));
  };
  check();
  const timer = clock.setInterval(check, POLL_INTERVAL_MS);
  try {
    full.signal.throwIfAborted();
    return await task(AbortSignal.any([canceled, full.signal]));
  } catch (error) {
    throw full.signal.reason ?? error;
  } finally {
    timer.cancel();
  }
}
