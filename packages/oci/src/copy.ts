import { constants } from "node:fs";
import {
  chmod,
  copyFile,
  lchown,
  link,
  lstat,
  lutimes,
  mkdir,
  readlink,
  symlink,
} from "node:fs/promises";
import { join } from "node:path";
import { run } from "@flotilla/process/command.ts";
import { locate, namesIn } from "./stack.ts";

/**
 * Copies the merged view of a layer stack (topmost first) into the empty directory `target`. This
 * is the fallback where overlayfs can't be mounted. Uses reflinks if the file system supports them.
 */
export async function copyStack(layers: readonly string[], target: string): Promise<void> {
  /** The first copy of each hard-linked file, by device and inode. */
  const copies = new Map<string, string>();

  const copyDirectory = async (dir: string): Promise<void> => {
    for (const name of namesIn(layers, dir)) {
      const path = join(dir, name);
      const from = locate(layers, path);
      if (from === undefined) throw new Error(`${path} was removed from the image's layers`);

      const to = join(target, path);
      const stats = await lstat(from);
      const key = `${stats.dev} ${stats.ino}`;
      const copy = stats.nlink > 1 && !stats.isDirectory() ? copies.get(key) : undefined;
      if (copy) {
        await link(copy, to);
        continue;
      }

      if (stats.isDirectory()) {
        await mkdir(to);
        await copyDirectory(path);
      } else if (stats.isSymbolicLink()) {
        await symlink(await readlink(from), to);
      }
      // Reading a named pipe would block until it has a writer.
      else if (stats.isFIFO()) {
        await run(["mkfifo", to]);
      } else {
        await copyFile(from, to, constants.COPYFILE_FICLONE);
      }
      if (stats.nlink > 1) copies.set(key, to);

      await lchown(to, stats.uid, stats.gid);
      // Must follow chown, which clears the setuid bit.
      if (!stats.isSymbolicLink()) await chmod(to, stats.mode & 0o7777);
      await lutimes(to, stats.atime, stats.mtime);
    }
  };

  await copyDirectory("/");
}
