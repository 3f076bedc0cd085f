import { createHash } from "node:crypto";
import { existsSync, mkdtempSync } from "node:fs";
import { join } from "node:path";
import { decodeShape, type Shape, ShapeError, zip } from "@flotilla/base";
import { removeTree } from "@flotilla/process";
import { openArchive } from "./decompress.ts";
import { ImageError } from "./errors.ts";
import { unpackLayer } from "./layer.ts";
import { choosePlatform, getPlatform, parseImageConfig, parseManifest } from "./manifest.ts";
import { unpackChecked } from "./pull.ts";
import { canonicalName } from "./reference.ts";
import { readTextIn } from "./stack.ts";
import type { ImageStore, StoredImage } from "./store.ts";
import { createLinkReader, lstatIfExists, resolveInside } from "./symlinks.ts";

/** The size of the largest manifest or configuration that is read. */
const MAX_TEXT_BYTES = 8 * 1024 * 1024;

/** One image in an archive. `config` and `layers` are paths of files in it. */
interface ArchiveImage {
  names: string[];
  config: string;
  layers: string[];
}

/**
 * Imports the images in an archive from `docker save`, or an OCI layout as written by skopeo and
 * buildah.
 * @throws ImageError
 * @param unnamed the name for an untagged image. Without it, such an image is rejected.
 */
export async function loadArchive(
  store: ImageStore,
  file: string,
  arch: string,
  unnamed?: string,
): Promise<StoredImage[]> {
  const release = await store.holdLayers();
  try {
    const dir = mkdtempSync(join(store.dir, "load-"));
    try {
      return await loadFrom(store, dir, file, arch, unnamed);
    } finally {
      await removeTree(dir);
    }
  } finally {
    release();
  }
}

async function loadFrom(
  store: ImageStore,
  dir: string,
  file: string,
  arch: string,
  unnamed?: string,
): Promise<StoredImage[]> {
  try {
    await unpackLayer(await openArchive(file), dir);
  } catch (error) {
    throw new ImageError(
      "invalid",
      `${file} is not an image archive: ${(error as Error).message}`,
      { cause: error },
    );
  }
  const images: StoredImage[] = [];
  for (const packed of readArchiveImages(dir, arch, file, unnamed)) {
    images.push(...(await add(store, dir, packed)));
  }
  return images;
}

async function add(
  store: ImageStore,
  dir: string,
  { names, config, layers }: ArchiveImage,
): Promise<StoredImage[]> {
  const text = read(dir, config);
  const settings = parseImageConfig(text);
  if (settings.diffIds.length !== layers.length) {
    throw new ImageError("invalid", "the archive lacks layers of its image");
  }
  for (const [diffId, layer] of zip(settings.diffIds, layers)) {
    await store.ensureLayer(diffId, (target) =>
      unpackChecked(pathInArchive(dir, layer), diffId, target),
    );
  }
  const id = `sha256:${createHash("sha256").update(text).digest("hex")}`;
  return names.map((name) => {
    const image = {
      name: canonicalName(name),
      id,
      repoDigest: "",
      config: settings,
      ...store.buildStack(settings.diffIds),
    };
    store.save(image);
    return image;
  });
}

/** An entry of the manifest.json of `docker save`. */
interface SavedImage {
  Config: string;
  RepoTags?: string[];
  Layers?: string[];
}

const SAVED_IMAGE = { "Config!": "string", RepoTags: ["string"], Layers: ["string"] } as const;
const LAYOUT_ENTRY = { "digest!": "string", annotations: { "*": "string" } } as const;

function readArchiveImages(
  dir: string,
  arch: string,
  file: string,
  unnamed: string | undefined,
): ArchiveImage[] {
  if (existsSync(join(dir, "manifest.json"))) {
    const images = readJsonIn<SavedImage[]>(dir, "manifest.json", [SAVED_IMAGE], file);
    return images.map(({ Config, RepoTags, Layers = [] }) => {
      const names = RepoTags?.length ? RepoTags : unnamed === undefined ? [] : [unnamed];
      if (names.length === 0) {
        throw new ImageError(
          "invalid",
          `${file}: an image in it has no name; save it by its name, not by its id`,
        );
      }
      return { names, config: Config, layers: Layers };
    });
  }
  if (!existsSync(join(dir, "index.json"))) {
    throw new ImageError(
      "invalid",
      `${file} is not an image archive; to import a plain root file system, run: flotilla image add`,
    );
  }
  return layoutImages(dir, arch, file, unnamed);
}

interface LayoutEntry {
  digest: string;
  annotations?: Record<string, string>;
}

function layoutImages(
  dir: string,
  arch: string,
  file: string,
  unnamed: string | undefined,
): ArchiveImage[] {
  const blob = (digest: string) => `blobs/${digest.replace(":", "/")}`;
  const { manifests } = readJsonIn<{ manifests: LayoutEntry[] }>(
    dir,
    "index.json",
    { "manifests!": [LAYOUT_ENTRY] },
    file,
  );

  return manifests.map(({ digest, annotations }) => {
    const name =
      annotations?.["io.containerd.image.name"] ??
      annotations?.["org.opencontainers.image.ref.name"] ??
      unnamed;
    if (!name) {
      throw new ImageError(
        "invalid",
        `${file}: an image in it has no name (annotation org.opencontainers.image.ref.name)`,
      );
    }

    let parsed = parseManifest(read(dir, blob(digest)));
    if (parsed.kind === "index") {
      parsed = parseManifest(
        read(dir, blob(choosePlatform(parsed.manifests, getPlatform(arch)).digest)),
      );
    }
    if (parsed.kind === "index") throw new ImageError("invalid", `${file}: an index of indexes`);

    const { config, layers } = parsed.manifest;
    return {
      names: [name],
      config: blob(config.digest),
      layers: layers.map((layer) => blob(layer.digest)),
    };
  });
}

/**
 * Returns the path of a file in the archive. Symlinks are resolved relative to the archive's root,
 * because old Docker versions store duplicate layers as symlinks.
 */
function pathInArchive(dir: string, path: string): string {
  const file = join(dir, resolveInside(path, createLinkReader(dir)));
  if (!lstatIfExists(file)?.isFile()) throw new ImageError("invalid", `the archive has no ${path}`);
  return file;
}

/** @param file names the archive in messages */
function readJsonIn<T>(dir: string, path: string, shape: Shape, file: string): T {
  try {
    return decodeShape<T>(JSON.parse(read(dir, path)), shape);
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof ShapeError)) throw error;
    const problem = error instanceof ShapeError ? error.message : "it is not JSON";
    throw new ImageError("invalid", `${file}: ${path}: ${problem}`, { cause: error });
  }
}

function read(dir: string, path: string): string {
  const text = readTextIn([dir], path, MAX_TEXT_BYTES);
  if (text === undefined) throw new ImageError("invalid", `the archive has no ${path}`);
  return text;
}
