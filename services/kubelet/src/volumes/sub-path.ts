import { constants } from "node:fs";
import { type FileHandle, lstat, mkdir, open, realpath, stat } from "node:fs/promises";
import { basename, dirname, relative } from "node:path";
import type { Container } from "@flotilla/api";
import { undefinedIfMissing } from "@flotilla/base";
import { StartError } from "../errors.ts";
import type { VolumeMount } from "../files/host-files.ts";

/**
 * Returns the error for an unusable subPath. It omits the reason, which could reveal files on the
 * node.
 */
export const subPathError = (
  container: Container,
  mount: VolumeMount,
  cause?: unknown,
): StartError =>
  configError(
    `failed to prepare subPath for volumeMount "${mount.name}" of container "${container.name}"`,
    cause,
  );

const configError = (why: string, cause?: unknown) =>
  new StartError("CreateContainerConfigError", why, { cause });

const O_PATH = 0x200000;
const { O_DIRECTORY, O_NOFOLLOW, O_RDONLY } = constants;

/**
 * Returns the path of a directory or file in a volume, and creates the directory if it is missing.
 *
 * Containers may have created malicious symlinks in the volume, and may exchange directories for
 * symlinks at any moment. A symlink is followed only if it stays in the volume. Nothing is created
 * or changed outside, because each directory is opened without following a symlink, and then only
 * used by its descriptor. The path that is returned had no symlinks; the runtime has to check this
 * again when it uses it.
 * The error message doesn't reveal anything about the node's files.
 * @throws StartError
 */
export async function prepareSubPath(
  container: Container,
  mount: VolumeMount,
  volume: string,
  subPath: string,
): Promise<string> {
  if (subPath.startsWith("/")) {
    throw configError(`error SubPath \`${subPath}\` must not be an absolute path`);
  }
  const segments = subPath.split("/").filter((segment) => segment !== "" && segment !== ".");
  if (segments.includes("..")) {
    throw configError(`unable to provision SubPath \`${subPath}\`: must not contain '..'`);
  }
  const base = await realpath(volume);
  const { mode } = await stat(base);
  let path = base;
  for (const segment of segments) {
    path = await resolveSegment(base, path, segment, mode & 0o7777).catch((error) => {
      throw subPathError(container, mount, error);
    });
    if (path !== base && !path.startsWith(`${base}/`)) {
      throw subPathError(container, mount);
    }
  }
  return path;
}

/**
 * Opens the path that `prepareSubPath` returned, without read or write access.
 * @throws StartError if a path component has become a symlink in the meantime
 */
export async function openSubPath(
  container: Container,
  mount: VolumeMount,
  volume: string,
  path: string,
): Promise<FileHandle> {
  try {
    const base = await realpath(volume);
    if (path === base) return await openDirectory(base, base);
    const dir = await openDirectory(base, dirname(path));
    const target = await open(pathAt(dir, basename(path)), O_PATH | O_NOFOLLOW).finally(() =>
      dir.close(),
    );
    if (!(await target.stat()).isSymbolicLink()) return target;
    await target.close();
  } catch (error) {
    throw subPathError(container, mount, error);
  }
  throw subPathError(container, mount);
}

/**
 * Returns where `name` in a directory of the volume leads to. If it is missing, it becomes a
 * directory with `mode`.
 */
async function resolveSegment(
  base: string,
  path: string,
  name: string,
  mode: number,
): Promise<string> {
  const dir = await openDirectory(base, path);
  try {
    const next = pathAt(dir, name);
    if (!(await lstat(next).catch(undefinedIfMissing))) {
      await mkdir(next);
      const created = await open(next, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
      // mkdir's own mode would be changed by the umask
      await created.chmod(mode).finally(() => created.close());
    }
    return await realpath(next);
  } finally {
    await dir.close();
  }
}

/**
 * Opens a directory of the volume.
 * @throws Error if a path component has become a symlink
 */
async function openDirectory(base: string, path: string): Promise<FileHandle> {
  const flags = O_PATH | O_DIRECTORY | O_NOFOLLOW;
  let dir = await open(base, flags);
  for (const segment of relative(base, path).split("/").filter(Boolean)) {
    const parent = dir;
    dir = await open(pathAt(parent, segment), flags).finally(() => parent.close());
  }
  return dir;
}

/** Returns a path that begins at an open directory, wherever that directory is by now. */
const pathAt = (dir: FileHandle, name: string): string => `/proc/self/fd/${dir.fd}/${name}`;
