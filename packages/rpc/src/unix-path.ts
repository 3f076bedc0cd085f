import { close, openSync } from "node:fs";
import { basename, dirname } from "node:path";

/** The longest path that Linux accepts for a unix socket, in bytes (unix(7)). */
const MAX_BYTES = 107;

/**
 * Returns a path to the same unix socket that fits the kernel's length limit. Drivers create their
 * sockets deep inside a node's directory.
 * @returns `release` must be called when the path is no longer used
 */
export function shortPath(path: string): { path: string; release(): void } {
  const unchanged = { path, release() {} };
  if (Buffer.byteLength(path) <= MAX_BYTES) return unchanged;
  try {
    const dirFd = openSync(dirname(path), "r");
    let open = true;
    const release = () => {
      if (open) close(dirFd, () => {});
      open = false;
    };
    return { path: `/proc/self/fd/${dirFd}/${basename(path)}`, release };
  } catch {
    return unchanged; // Using the long path then fails with an error that names it.
  }
}
