import { createHash } from "node:crypto";
import { existsSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { removeTree } from "@flotilla/process";
import { openArchive } from "./decompress.ts";
import { ImageError } from "./errors.ts";
import { linksOf, lstatIfThere, resolveInside } from "./inside.ts";
import { unpackLayer } from "./layer.ts";
import { choosePlatform, parseImageConfig, parseManifest, platformOf } from "./manifest.ts";
import { unpackChecked } from "./pull.ts";
import { canonicalName } from "./reference.ts";
import { readTextIn } from "./stack.ts";
import type { ImageStore, StoredImage } from "./store.ts";

/** The size of the largest manifest or configuration that is read. */
const TEXT_BYTES_MAX = 8 * 1024 * 1024;

/** One image in an archive. `config` and `layers` are paths of files in it. */
interface Packed {
  names: string[];
  config: string;
  layers: string[];
}

/**
 * Adds the images of an archive to the store. The archive comes from `docker save`, or is an OCI layout as skopeo and buildah
 * write it. @throws ImageError
 * @param unnamed the name of an image that has none. Without it, such an image is refused.
 */
export async function loadArchive(store: ImageStore, file: string, arch: string, unnamed?: string): Promise<StoredImage[]> {
  const release = await store.holdLayers();
  try {
    const folder = mkdtempSync(join(store.dir, "load-"));
    try {
      return await loadFrom(store, folder, file, arch, unnamed);
    } finally {
      await removeTree(folder);
    }
  } finally {
    release();
  }
}

async function loadFrom(store: ImageStore, folder: string, file: string, arch: string, unnamed?: string): Promise<StoredImage[]> {
  try {
    await unpackLayer(await openArchive(file), folder);
  } catch (error) {
    throw new ImageError("invalid", `${file} is no archive of images: ${(error as Error).message}`, { cause: error });
  }
  const images: StoredImage[] = [];
  for (const packed of contentsOf(folder, arch, file, unnamed)) images.push(...(await add(store, folder, packed)));
  return images;
}

async function add(store: ImageStore, folder: string, { names, config, layers }: Packed): Promise<StoredImage[]> {
  const text = read(folder, config);
  const settings = parseImageConfig(text);
  if (settings.diffIds.length !== layers.length) throw new ImageError("invalid", "the archive lacks layers of its image");
  for (const [at, diffId] of settings.diffIds.entries()) {
    await store.ensureLayer(diffId, (target) => unpackChecked(inside(folder, layers[at]!), diffId, target));
  }
  const id = `sha256:${createHash("sha256").update(text).digest("hex")}`;
  return names.map((name) => {
    const image = { name: canonicalName(name), id, repoDigest: "", config: settings, ...store.stackOf(settings.diffIds) };
    store.save(image);
    return image;
  });
}

function contentsOf(folder: string, arch: string, file: string, unnamed: string | undefined): Packed[] {
  if (existsSync(join(folder, "manifest.json"))) {
    const images = JSON.parse(read(folder, "manifest.json")) as { Config: string; RepoTags: string[] | null; Layers: string[] }[];
    return images.map(({ Config, RepoTags, Layers }) => {
      const names = RepoTags?.length ? RepoTags : unnamed === undefined ? [] : [unnamed];
      if (names.length === 0) throw new ImageError("invalid", `${file}: an image in it has no name; save it by its name, not by its id`);
      return { names, config: Config, layers: Layers };
    });
  }
  if (!existsSync(join(folder, "index.json"))) {
    throw new ImageError("invalid", `${file} is no archive of images; a file system without layers becomes one by: flotilla image add`);
  }
  return layoutImages(folder, arch, file, unnamed);
}

interface LayoutEntry {
  digest: string;
  annotations?: Record<string, string>;
}

function layoutImages(folder: string, arch: string, file: string, unnamed: string | undefined): Packed[] {
  const blob = (digest: string) => `blobs/${digest.replace(":", "/")}`;
  const { manifests } = JSON.parse(read(folder, "index.json")) as { manifests: LayoutEntry[] };
  return manifests.map(({ digest, annotations }) => {
    const name = annotations?.["io.containerd.image.name"] ?? annotations?.["org.opencontainers.image.ref.name"] ?? unnamed;
    if (!name) throw new ImageError("invalid", `${file}: an image in it has no name (annotation org.opencontainers.image.ref.name)`);
    let parsed = parseManifest(read(folder, blob(digest)));
    if (parsed.kind === "index") parsed = parseManifest(read(folder, blob(choosePlatform(parsed.manifests, platformOf(arch)).digest)));
    if (parsed.kind === "index") throw new ImageError("invalid", `${file}: an index of indexes`);
    const { config, layers } = parsed.manifest;
    return { names: [name], config: blob(config.digest), layers: layers.map((layer) => blob(layer.digest)) };
  });
}

/**
 * Returns the path of a file from the archive. Links are followed as if the archive's folder were "/", because old versions of
 * Docker store repeated layers as links.
 */
function inside(folder: string, path: string): string {
  const file = join(folder, resolveInside(path, linksOf(folder)));
  if (!lstatIfThere(file)?.isFile()) throw new ImageError("invalid", `the archive has no ${path}`);
  return file;
}

function read(folder: string, path: string): string {
  const text = readTextIn([folder], path, TEXT_BYTES_MAX);
  if (text === undefined) throw new ImageError("invalid", `the archive has no ${path}`);
  return text;
}
