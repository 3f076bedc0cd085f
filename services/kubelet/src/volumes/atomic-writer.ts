import {
  chmod,
  chown,
  lchown,
  mkdir,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  symlink,
  unlink,
  writeFile,
} from "node:fs/promises";
import { dirname, join } from "node:path";
import { ignoreErrorCodes, undefinedIfMissing } from "@flotilla/base";

export interface FileEntry {
  data: Buffer;
  mode: number;
  uid?: number;
}

const DATA = "..data";

/**
 * Returns the name of the directory with the present files, or undefined if none were written yet.
 */
const currentDataDir = (directory: string): Promise<string | undefined> =>
  readlink(join(directory, DATA)).catch(undefinedIfMissing);

/**
 * Returns whether a symlink target is a directory that `writeAtomically` has created. Nothing else
 * may be deleted.
 */
const isVersion = (name: string): boolean => /^\.\.[^/]+$/.test(name);

export const hasFiles = async (directory: string): Promise<boolean> =>
  (await currentDataDir(directory)) !== undefined;

/**
 * Writes a set of files so that readers see either all old or all new ones. The files are in a
 * timestamped directory, and a single rename replaces the symlink to it:
 *
 *   ..2026_01_01_12_00_00.7/config.yaml   the file
 *   ..data -> ..2026_01_01_12_00_00.7     replaced by one rename
 *   config.yaml -> ..data/config.yaml     the name that containers use
 * @param mode the permissions of `directory`
 * @returns whether anything was written
 */
export async function writeAtomically(
  directory: string,
  files: ReadonlyMap<string, FileEntry>,
  version: string,
  gid?: number,
  mode = 0o755,
): Promise<boolean> {
  const current = await currentDataDir(directory);
  if (current === undefined) {
    await mkdir(directory, { recursive: true });
    if (gid !== undefined) await chown(directory, 0, gid);
    // With the set-group-ID bit, the directories inside get the group and that bit, too.
    await chmod(directory, mode | (gid === undefined ? 0 : 0o2000));
  }
  if (current !== undefined && (await hasSameFiles(join(directory, current), files))) return false;
  const newDataDir = `..${version}`;
  await rm(join(directory, newDataDir), { recursive: true, force: true });
  await mkdir(join(directory, newDataDir), { mode: 0o755 });
  for (const [path, entry] of files) {
    await writeEntry(join(directory, newDataDir, path), entry, gid);
  }
  const next = join(directory, "..data_tmp");
  await unlink(next).catch(undefinedIfMissing);
  await symlink(newDataDir, next);
  await rename(next, join(directory, DATA));
  await linkNames(directory, new Set([...files.keys()].map((path) => path.split("/")[0]!)), gid);
  if (current !== undefined && current !== newDataDir && isVersion(current)) {
    await rm(join(directory, current), { recursive: true, force: true });
  }
  return true;
}

async function writeEntry(path: string, entry: FileEntry, gid: number | undefined): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  // With an fsGroup, the group must be able to read the files.
  const mode = gid === undefined ? entry.mode : entry.mode | 0o040;
  await writeFile(path, entry.data, { mode });
  await chmod(path, mode); // the umask may have removed some of the bits
  if (gid !== undefined || entry.uid !== undefined) await chown(path, entry.uid ?? 0, gid ?? 0);
}

async function linkNames(
  directory: string,
  names: Set<string>,
  gid: number | undefined,
): Promise<void> {
  const entries = (await readdir(directory, { withFileTypes: true })).filter(
    ({ name }) => !name.startsWith(".."),
  );
  const existing = new Set(entries.map(({ name }) => name));
  for (const name of names) {
    if (existing.has(name)) continue;
    await symlink(join(DATA, name), join(directory, name));
    if (gid !== undefined) await lchown(join(directory, name), 0, gid);
  }
  // Anything that isn't a symlink is the mount point of another volume.
  for (const entry of entries) {
    if (entry.isSymbolicLink() && !names.has(entry.name)) await unlink(join(directory, entry.name));
  }
}

async function hasSameFiles(
  directory: string,
  files: ReadonlyMap<string, FileEntry>,
): Promise<boolean> {
  const existing =
    (await readdir(directory, { recursive: true, withFileTypes: true }).catch(
      undefinedIfMissing,
    )) ?? [];
  if (existing.filter((e) => e.isFile()).length !== files.size) return false;
  for (const [path, entry] of files) {
    const data = await readFile(join(directory, path)).catch(
      ignoreErrorCodes("ENOENT", "ENOTDIR", "EISDIR", "EACCES"),
    );
    if (!data?.equals(entry.data)) return false;
  }
  return true;
}
