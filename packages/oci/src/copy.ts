import { constants } from "node:fs";
import { chmod, copyFile, lchown, link, lstat, lutimes, mkdir, readlink, symlink } from "node:fs/promises";
import { join } from "node:path";
import { run } from "@flotilla/process/command.ts";
import { locate, namesIn } from "./stack.ts";

/**
 * Copies the files that a stack of layers shows together, the topmost first, into the empty folder `target`. This takes the place of
 * an overlay mount where there can't be one. Disks that can share the contents of files do so.
 */
export async function copyStack(layers: readonly string[], target: string): Promise<void> {
  /** The first copy of each file that has several names, by device and inode. */
  const copies = new Map<string, string>();
  const copyFolder = async (folder: string): Promise<void> => {
    for (const name of namesIn(layers, folder)) {
      const path = join(folder, name);
      const from = locate(layers, path)!;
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
        await copyFolder(path);
      } else if (stats.isSymbolicLink()) await symlink(await readlink(from), to);
      // Reading a named pipe would wait for somebody who writes to it.
      else if (stats.isFIFO()) await run(["mkfifo", to]);
      else await copyFile(from, to, constants.COPYFILE_FICLONE);
      if (stats.nlink > 1) copies.set(key, to);
      await lchown(to, stats.uid, stats.gid);
      // This comes after the change of owner, which removes the setuid bit.
      if (!stats.isSymbolicLink()) await chmod(to, stats.mode & 0o7777);
      await lutimes(to, stats.atime, stats.mtime);
    }
  };
  await copyFolder("/");
}
