import { existsSync } from "node:fs";
import { chmod, mkdir, realpath, stat, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { ignoreErrorCodes } from "@flotilla/base";

/**
 * Checks the type of a hostPath, and creates the file or directory for the *OrCreate types.
 * @throws Error with upstream's message
 * @param provisioned whether the directory belongs to a claim, and so must be world-writable
 */
export async function prepareHostPath(
  path: string,
  type: string,
  provisioned = false,
): Promise<void> {
  if (type === "") return;

  const found = await stat(path).catch(ignoreErrorCodes("ENOENT", "ENOTDIR"));
  const failed = (what: string) => new Error(`hostPath type check failed: ${path} is not ${what}`);

  switch (type) {
    case "DirectoryOrCreate":
      if (!found) {
        await mkdir(path, { recursive: true, mode: 0o755 });
        if (provisioned) await chmod(path, 0o777);
      } else if (!found.isDirectory()) {
        throw failed("a directory");
      }
      return;
    case "FileOrCreate":
      if (!found && !existsSync(dirname(path))) {
        throw new Error(`open ${path}: no such file or directory`);
      }
      if (!found) {
        await writeFile(path, "", { mode: 0o644 });
      } else if (!found.isFile()) {
        throw failed("a file");
      }
      return;
    case "Directory":
      if (!found?.isDirectory()) throw failed("a directory");
      return;
    case "File":
      if (!found?.isFile()) throw failed("a file");
      return;
    case "Socket":
      if (!found?.isSocket()) throw failed("a socket file");
      return;
    case "CharDevice":
      if (!found?.isCharacterDevice()) throw failed("a character device");
      return;
    case "BlockDevice":
      if (!found?.isBlockDevice()) throw failed("a block device");
  }
}

/**
 * Returns the device file that a path such as /dev/disk/by-id/… leads to, since runtimes don't
 * accept symlinks.
 * @throws Error if it isn't a block device
 */
export async function blockDevice(path: string): Promise<string> {
  const found = await realpath(path).catch(ignoreErrorCodes("ENOENT", "ENOTDIR"));
  if (!found) {
    throw new Error(
      `path "${path}" does not exist: a volume with volumeMode Block needs a block device on this node`,
    );
  }
  if (!(await stat(found)).isBlockDevice()) {
    throw new Error(`path "${path}" is not a block device, as volumeMode Block needs one`);
  }
  return found;
}
