import { close, openSync } from "node:fs";
import { basename, dirname } from "node:path";

/** The longest path that Linux accepts for a unix socket, in bytes (unix(7)). */
const BYTES_MAX = 107;

/**
 * Returns a path to the same unix socket that isn't too long for the kernel. Drivers make their sockets deep inside of a machine's folder.
 * @returns `release` must be called when the path isn't used any more
 */
export function shortPath(path: string): { path: string; release(): void } {
  const unchanged = { path, release() {} };
  if (Buffer.byteLength(path) <= BYTES_MAX) return unchanged;
  try {
    const folder = openSync(dirname(path), "r");
    let open = true;
    const release = () => {
      if (open) close(folder, () => {});
      open = false;
    };
    return { path: `/proc/self/fd/${folder}/${basename(path)}`, release };
  } catch {
    return unchanged; // Using the long path then fails with an error that names it.
  }
}
