import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { hasErrorCode } from "@flotilla/base";
import { criErrors } from "./errors.ts";

/**
 * An image in the process handler's local registry, a directory shared by all nodes of a cluster.
 * Each image is a file `<dir>/<encoded name>/image.json`. If it came from an archive, its files are
 * in `rootfs-<random>/` next to it.
 */
export interface ProcessImage {
  name: string; // with a tag, e.g. "flotilla/etcd:v0.1.0"
  /** An absolute path. "/" is the node's own file system. */
  rootfs: string;
  entrypoint: string[];
  cmd: string[];
  env: string[]; // "KEY=value"
  workdir: string; // "" means "/"
  /** "uid[:gid]", or a user's name from the image's /etc/passwd. "" means root. */
  user: string;
  /**
   * The layer directories, topmost first. Only pulled images have them, and their `rootfs` is "".
   */
  layers?: string[];
  /** The name with the digest, e.g. "nginx@sha256:…". Only images from a registry have it. */
  repoDigest?: string;
  /** The signal that stops a container, such as "SIGQUIT". The default is SIGTERM. */
  stopSignal?: string;
  /** The directories that the image declares as volumes. */
  volumes?: string[];
  /** The namespaces whose pods may use the image. Without it, all pods may. */
  namespaces?: string[];
}

/** The directory in --root-dir where a runtime that can't write to the image store pins images. */
export const IMAGE_USES = "image-uses";

/** Returns the directories that make up the rootfs, topmost first. */
export const getRootfsLayers = (image: ProcessImage): readonly string[] =>
  image.layers ?? [image.rootfs];

/** Returns whether this rootfs is the node's own file system. */
export const isNodeRootfs = (layerDirs: readonly string[]): boolean =>
  layerDirs.length === 1 && layerDirs[0] === "/";

export interface StoredImage extends ProcessImage {
  id: string; // "sha256:…", the hash of the entry
  sizeBytes: number;
}

/**
 * Returns the short form of a reference: a missing tag means "latest", and the docker.io prefixes
 * are dropped.
 */
export function normalizeImage(reference: string): string {
  let name = reference.replace(/^(docker\.io|index\.docker\.io)\//, "").replace(/^library\//, "");
  const at = name.indexOf("@");
  if (at >= 0) return name;
  if (!/:[^/]*$/.test(name)) name += ":latest";
  return name;
}

/** Returns an image's directory. The name is encoded, since it may contain "/" and ":". */
function getImageDir(dir: string, name: string): string {
  return join(dir, encodeURIComponent(normalizeImage(name)));
}

/**
 * Registers an image, or replaces it. Readers see either the old entry or the new one, never a
 * half-written file.
 */
export async function addImage(
  dir: string,
  image: Partial<ProcessImage> & { name: string; rootfs: string },
): Promise<StoredImage> {
  if (!image.rootfs.startsWith("/")) {
    throw criErrors.invalid(`image "${image.name}": rootfs must be an absolute path`);
  }

  const entry: ProcessImage = {
    name: normalizeImage(image.name),
    rootfs: image.rootfs,
    entrypoint: image.entrypoint ?? [],
    cmd: image.cmd ?? [],
    env: image.env ?? [],
    workdir: image.workdir ?? "",
    user: image.user ?? "",
    ...(image.stopSignal ? { stopSignal: image.stopSignal } : {}),
    ...(image.volumes?.length ? { volumes: image.volumes } : {}),
    ...(image.namespaces ? { namespaces: image.namespaces } : {}),
  };
  if (!(await isDirectory(entry.rootfs))) {
    throw criErrors.invalid(`image "${entry.name}": rootfs ${entry.rootfs} is not a directory`);
  }

  const imageDir = getImageDir(dir, entry.name);
  await mkdir(imageDir, { recursive: true });
  const sizeBytes = entry.rootfs === "/" ? 0 : await directorySize(entry.rootfs);
  const before = readEntry(imageDir);
  // Images are re-registered on every cluster start. Skip the write if unchanged, so that a full
  // disk doesn't prevent startup.
  const stored = { ...entry, rootfs: relocatable(imageDir, entry.rootfs) };
  if (before?.id === computeImageId(stored) && before.sizeBytes === sizeBytes) return before;

  const temporary = join(imageDir, `image.json.${process.pid}`);
  await writeFile(temporary, `${JSON.stringify({ ...stored, sizeBytes }, null, 2)}\n`);
  await rename(temporary, join(imageDir, "image.json"));

  const unpacked = (await readdir(imageDir))
    .filter((name) => name.startsWith(UNPACKED))
    .map((name) => join(imageDir, name));
  for (const old of unpacked) {
    if (old !== entry.rootfs) await rm(old, { recursive: true, force: true });
  }

  return { ...entry, sizeBytes, id: computeImageId(stored) };
}

/**
 * Returns the path to record for a root file system. Nodes mount the registry at another path, so
 * files in it are named relative to their entry.
 */
const relocatable = (imageDir: string, rootfs: string): string =>
  dirname(rootfs) === imageDir ? basename(rootfs) : rootfs;

/**
 * Returns all images, sorted by name. Reads synchronously, because the kubelet polls every few
 * seconds and each async read wakes a libuv pool thread.
 */
export async function listImages(dir: string): Promise<StoredImage[]> {
  const imageDirs = existsSync(dir) ? readdirSync(dir) : [];
  const images = imageDirs.map((imageDir) => readEntry(join(dir, imageDir)));
  return images.filter((image) => image !== undefined).sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Finds an image by its name or its id. A name without a tag means "latest". */
export async function findImage(dir: string, reference: string): Promise<StoredImage | undefined> {
  if (reference.startsWith("sha256:")) {
    return (await listImages(dir)).find((image) => image.id === reference);
  }
  return readEntry(getImageDir(dir, reference));
}

export async function removeImage(dir: string, reference: string): Promise<boolean> {
  const image = await findImage(dir, reference);
  if (!image) return false;
  const imageDir = getImageDir(dir, image.name);
  // Remove the entry first, so that a crash can't leave a usable image with missing files.
  await rm(join(imageDir, "image.json"), { force: true });
  await rm(imageDir, { recursive: true, force: true });
  return true;
}

/** Name prefix of directories that hold an unpacked archive. */
const UNPACKED = "rootfs";

/**
 * Creates a directory to unpack an image archive into. It replaces the previous one when the image
 * is registered, and is removed with the image.
 */
export async function createUnpackDir(dir: string, name: string): Promise<string> {
  const imageDir = getImageDir(dir, name);
  await mkdir(imageDir, { recursive: true });
  const fresh = await mkdtemp(join(imageDir, `${UNPACKED}-`));
  // It becomes the containers' root directory, which non-root users must be able to traverse.
  await chmod(fresh, 0o755);
  return fresh;
}

function readEntry(imageDir: string): StoredImage | undefined {
  try {
    const { sizeBytes = 0, ...entry } = JSON.parse(
      readFileSync(join(imageDir, "image.json"), "utf8"),
    );
    return {
      ...entry,
      rootfs: resolve(imageDir, entry.rootfs),
      sizeBytes,
      id: computeImageId(entry),
    };
  } catch (error) {
    if (!hasErrorCode(error, "ENOENT", "ENOTDIR") && !(error instanceof SyntaxError)) throw error;
    return undefined; // the entry is being written, was removed, or isn't an image
  }
}

function computeImageId(entry: ProcessImage): string {
  return `sha256:${createHash("sha256").update(JSON.stringify(entry)).digest("hex")}`;
}

async function isDirectory(path: string): Promise<boolean> {
  return stat(path).then(
    (s) => s.isDirectory(),
    () => false,
  );
}

const MAX_SIZE_ENTRIES = 20_000;

/**
 * Returns the total size in bytes of the regular files under `path`. Stops after about 20,000
 * entries to bound the cost.
 */
async function directorySize(path: string): Promise<number> {
  const queue = [path];
  let total = 0;
  let seen = 0;
  for (
    let imageDir = queue.pop();
    imageDir !== undefined && seen < MAX_SIZE_ENTRIES;
    imageDir = queue.pop()
  ) {
    // The size is an estimate, so what can't be read is left out.
    for (const entry of await readdir(imageDir, { withFileTypes: true }).catch(() => [])) {
      seen++;
      const full = join(imageDir, entry.name);
      if (entry.isDirectory()) {
        queue.push(full);
      } else if (entry.isFile()) {
        total += await stat(full)
          .then((s) => s.size)
          .catch(() => 0);
      }
    }
  }
  return total;
}
