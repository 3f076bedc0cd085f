import {
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

/** These kernel file systems are left out, because they are mounted separately. */
const KERNEL_MOUNTS = ["/proc", "/sys", "/dev"];

/**
 * Builds a root directory that mirrors the node's "/" through bind mounts, with additional mount
 * points.
 *
 * Each top-level entry is bound as a whole. If a mount point is missing below it, it becomes a
 * plain directory instead, and its entries are bound one by one. For the target /var/new, /usr and
 * /var/lib are bound, and /var is a plain directory.
 * @param targets mount points that the container needs
 * @returns the bind mounts. Both paths are node paths
 */
export function bindTree(root: string, targets: string[]): { source: string; target: string }[] {
  const missing = targets.filter((target) => !existsSync(target));
  const binds: { source: string; target: string }[] = [];
  const walk = (directory: string) => {
    mkdirSync(root + directory, { recursive: true });
    for (const entry of readdirSync(directory, { withFileTypes: true })) {
      const path = join(directory, entry.name);
      if (KERNEL_MOUNTS.includes(path)) continue;
      if (entry.isSymbolicLink()) {
        symlinkSync(readlinkSync(path), root + path);
      } else if (missing.some((target) => target.startsWith(`${path}/`))) {
        walk(path);
      } else {
        if (entry.isDirectory()) {
          mkdirSync(root + path);
        } else {
          writeFileSync(root + path, "");
        }
        binds.push({ source: path, target: root + path });
      }
    }
  };
  walk("/");
  return binds;
}
