import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { criErrors } from "./errors.ts";

/**
 * An image of the process handler's registry, which is a folder that all machines of a cluster share. Each image is a file
 * `<dir>/<encoded name>/image.json`. If it came from an archive, its files are in `rootfs-<random>/` beside it.
 */
export interface ProcessImage {
  name: string; // with a tag, e.g. "flotilla/etcd:v0.1.0"
  /** An absolute folder. "/" is the machine's own file system. */
  rootfs: string;
  entrypoint: string[];
  cmd: string[];
  env: string[]; // "KEY=value"
  workdir: string; // "" means "/"
  /** "uid[:gid]", or a user's name from the image's /etc/passwd. "" means root. */
  user: string;
  /** The folders of the layers, the topmost first. Only images from a registry have them, and their `rootfs` is "". */
  layers?: string[];
  /** The name with the digest, e.g. "nginx@sha256:…". Only images from a registry have it. */
  repoDigest?: string;
  /** The signal that stops a container, such as "SIGQUIT". The default is SIGTERM. */
  stopSignal?: string;
  /** The namespaces whose pods may use the image. Without it, all pods may. */
  namespaces?: string[];
}

/** Returns the folders that make up the root file system, the topmost first. */
export const treeOf = (image: ProcessImage): readonly string[] => image.layers ?? [image.rootfs];

/** Whether a container with this root file system runs on the machine's own files. */
export const isMachine = (tree: readonly string[]): boolean => tree.length === 1 && tree[0] === "/";

export interface StoredImage extends ProcessImage {
  id: string; // "sha256:…", the hash of the entry
  size_bytes: number;
}

/** Shortens and completes a reference as Docker does: a missing tag means "latest", and docker.io's prefixes are left out. */
export function normalizeImage(reference: string): string {
  let name = reference.replace(/^(docker\.io|index\.docker\.io)\//, "").replace(/^library\//, "");
  const at = name.indexOf("@");
  if (at >= 0) return name;
  if (!/:[^/]*$/.test(name)) name += ":latest";
  return name;
}

/** Returns the folder of an image. The name is encoded, since it may contain "/" and ":". */
function folderOf(dir: string, name: string): string {
  return join(dir, encodeURIComponent(normalizeImage(name)));
}

/** Registers an image, or replaces it. Readers see either the old entry or the new one, never a half-written file. */
export async function addImage(dir: string, image: Partial<ProcessImage> & { name: string; rootfs: string }): Promise<StoredImage> {
  if (!image.rootfs.startsWith("/")) throw criErrors.invalid(`image "${image.name}": rootfs must be an absolute path`);
  const entry: ProcessImage = {
    name: normalizeImage(image.name),
    rootfs: image.rootfs,
    entrypoint: image.entrypoint ?? [],
    cmd: image.cmd ?? [],
    env: image.env ?? [],
    workdir: image.workdir ?? "",
    user: image.user ?? "",
    ...(image.namespaces ? { namespaces: image.namespaces } : {}),
  };
  if (!(await isFolder(entry.rootfs))) throw criErrors.invalid(`image "${entry.name}": rootfs ${entry.rootfs} is not a folder`);
  const folder = folderOf(dir, entry.name);
  await mkdir(folder, { recursive: true });
  const size_bytes = entry.rootfs === "/" ? 0 : await folderSize(entry.rootfs);
  const before = readEntry(folder);
  // Images are registered again at each start of a cluster. An unchanged one isn't written, so that a full disk doesn't stop the
  // cluster.
  if (before?.id === idOf(entry) && before.size_bytes === size_bytes) return before;
  const temporary = join(folder, `image.json.${process.pid}`);
  await writeFile(temporary, `${JSON.stringify({ ...entry, size_bytes }, null, 2)}\n`);
  await rename(temporary, join(folder, "image.json"));
  const unpacked = (await readdir(folder)).filter((name) => name.startsWith(UNPACKED)).map((name) => join(folder, name));
  for (const old of unpacked) if (old !== entry.rootfs) await rm(old, { recursive: true, force: true });
  return { ...entry, size_bytes, id: idOf(entry) };
}

/**
 * Returns all images, sorted by name. It reads synchronously, because the kubelet asks for them every few seconds, and each
 * asynchronous read wakes up a thread of Node's pool.
 */
export async function listImages(dir: string): Promise<StoredImage[]> {
  const folders = existsSync(dir) ? readdirSync(dir) : [];
  const images = folders.map((folder) => readEntry(join(dir, folder)));
  return images.filter((image) => image !== undefined).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Finds an image by its name or its id. A name without a tag means "latest". */
export async function findImage(dir: string, reference: string): Promise<StoredImage | undefined> {
  if (reference.startsWith("sha256:")) return (await listImages(dir)).find((image) => image.id === reference);
  return readEntry(folderOf(dir, reference));
}

export async function removeImage(dir: string, reference: string): Promise<boolean> {
  const image = await findImage(dir, reference);
  if (!image) return false;
  const folder = folderOf(dir, image.name);
  // The entry goes first. If this process is killed before the rest is gone, nobody can use an image that lacks files.
  await rm(join(folder, "image.json"), { force: true });
  await rm(folder, { recursive: true, force: true });
  return true;
}

/** The names of folders with an unpacked archive begin like this. */
const UNPACKED = "rootfs";

/**
 * Creates a folder for the files of an image that comes from an archive. It replaces the earlier one when the image is registered, and is
 * removed together with the image.
 */
export async function unpackFolder(dir: string, name: string): Promise<string> {
  const folder = folderOf(dir, name);
  await mkdir(folder, { recursive: true });
  const fresh = await mkdtemp(join(folder, `${UNPACKED}-`));
  await chmod(fresh, 0o755); // it becomes the root folder of containers, whose users have to get in
  return fresh;
}

function readEntry(folder: string): StoredImage | undefined {
  try {
    const { size_bytes = 0, ...entry } = JSON.parse(readFileSync(join(folder, "image.json"), "utf8"));
    return { ...entry, size_bytes, id: idOf(entry) };
  } catch (error) {
    if (!hasErrorCode(error, "ENOENT", "ENOTDIR") && !(error instanceof SyntaxError)) throw error;
    return undefined; // the entry is being written, was removed, or isn't an image
  }
}

function idOf(entry: ProcessImage): string {
  return `sha256:${createHash("sha256").update(JSON.stringify(entry)).digest("hex")}`;
}

async function isFolder(path: string): Promise<boolean> {
  return stat(path).then(
    (s) => s.isDirectory(),
    () => false,
  );
}

const SIZE_ENTRIES_MAX = 20_000;

/**
 * Returns the size of the regular files below `path` in bytes. It stops after about 20,000 entries, so that huge folders stay
 * cheap.
 */
async function folderSize(path: string): Promise<number> {
  const queue = [path];
  let total = 0;
  for (let seen = 0; queue.length > 0 && seen < SIZE_ENTRIES_MAX; ) {
    const folder = queue.pop()!;
    // The size is an estimate, so what can't be read is left out.
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      seen++;
      const full = join(folder, entry.name);
      if (entry.isDirectory()) queue.push(full);
      else if (entry.isFile())
        total += await stat(full)
          .then((s) => s.size)
          .catch(() => 0);
    }
  }
  return total;
}
