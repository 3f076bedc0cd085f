import { execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { type Clock, hasErrorCode, unlessErrorCode } from "@flotilla/base";
import { removeTree } from "@flotilla/process";
import { tryLock, waitForLock } from "@flotilla/process/file-lock.ts";
import type { Unpacked } from "./layer.ts";
import { removeLayers, removeLeftovers } from "./leftovers.ts";
import type { ImageConfig } from "./manifest.ts";
import { canonicalName } from "./reference.ts";
import { maskDirectories } from "./stack.ts";

/**
 * Names this process's temporary files. Its pid wouldn't do, because processes in other containers
 * share the image store.
 */
const WRITER = randomUUID();

/** An image in the store. An image with several names has several records. */
export interface StoredImage {
  name: string;
  /** The digest of the image's configuration, which Docker and containerd also use as its id. */
  id: string;
  /**
   * The name with the registry's digest, such as "nginx@sha256:…". It is "" for an image from an
   * archive.
   */
  repoDigest: string;
  sizeBytes: number;
  config: ImageConfig;
  /** Names of the layer directories, topmost first. */
  stack: string[];
}

interface LayerRecord extends Unpacked {
  diffId: string;
}

/**
 * Returns the name of a layer's directory. It is short, because a hundred layer names have to fit
 * into one page of mount options.
 */
const layerDirName = (digest: string): string =>
  Buffer.from(digest.replace(/^sha256:/, ""), "hex")
    .subarray(0, 16)
    .toString("base64url");
const hashText = (text: string): string => createHash("sha256").update(text).digest("hex");
/** Keeps other users of the host out, because a layer may contain setuid root binaries. */
const PRIVATE = 0o700;

/**
 * The image store of a host, shared by all runtimes of all its clusters. It owns these files:
 * - `layers/<name>/`: a layer's files. It is renamed to this when complete, and renamed away before
 *   it is removed
 * - `layers/<name>.json`: written last and removed first, so it marks the layer as complete
 * - `images/<hash>.json`: an image, keyed by the hash of its name
 * - `uses/<container>.json`: the layers that a container uses
 * - `readers/<hash>.json`: where a process that can't write to the store keeps such files
 * - `partial/`: incomplete downloads
 * - `load-<random>/`: an archive that is being loaded
 * - `locks/`
 *
 * Invariants:
 * 1. Only one process at a time unpacks a layer.
 * 2. A layer is removed only if no image and no container needs it, and no pull is running.
 * 3. A container first records what it uses, then checks that the image still exists.
 * 4. A process may be killed between any two steps. The next `collect` removes its leftovers.
 */
export class ImageStore {
  readonly dir: string;
  private readonly clock: Clock;
  private readonly usesDir: string | undefined;

  /** @param usesDir is for a process that can't write to the store; see `addReader` */
  constructor(dir: string, clock: Clock, usesDir?: string) {
    this.dir = dir;
    this.clock = clock;
    this.usesDir = usesDir;
  }

  /** Returns the absolute paths of an image's layers, the topmost first. */
  listLayerDirs(image: StoredImage): string[] {
    return image.stack.map((name) => join(this.dir, "layers", name));
  }

  list(): StoredImage[] {
    return this.records("images")
      .map((file) => readJson<StoredImage>(file))
      .filter((image) => image !== undefined && image !== null);
  }

  /** Finds an image by any spelling of its name, by its digest, or by its id. */
  find(reference: string): StoredImage | undefined {
    const name = canonicalName(reference);
    const named = readJson<StoredImage>(this.getFile(name));
    if (named) return named;
    if (!/^(sha256:)?[0-9a-f]{12,64}$/.test(reference) && !name.includes("@")) return undefined;
    return this.list().find(
      (image) =>
        image.repoDigest === name ||
        image.id.replace("sha256:", "").startsWith(reference.replace("sha256:", "")),
    );
  }

  /** Adds an image to the list. Its layers have to exist already. */
  save(image: StoredImage): void {
    this.write(this.getFile(image.name), image);
  }

  /**
   * Adds an image of another store with its layers, and only reads that store. No other process may
   * write to this one meanwhile.
   * @param copyTree copies a directory to a path that doesn't exist yet
   * @throws Error if the image is removed from `source` meanwhile
   */
  async copyFrom(
    source: ImageStore,
    image: StoredImage,
    copyTree: (from: string, to: string) => Promise<void>,
  ): Promise<void> {
    for (const name of image.stack) {
      const from = join(source.dir, "layers", name);
      const to = this.ensurePath("layers", name);
      if (existsSync(`${to}.json`)) continue;
      await copyTree(from, to);
      // The record is removed first, so if it still exists, the copy is complete.
      copyFileSync(`${from}.json`, `${to}.json`);
    }
    this.save(image);
  }

  /**
   * Removes a name of an image. The next `collect` removes the layers that aren't needed any more.
   */
  remove(name: string): void {
    rmSync(this.getFile(name), { force: true });
  }

  /**
   * Removes an image by its name. If `reference` is an id, all names of the image are removed.
   * Returns false if there is no such image.
   */
  async removeNamed(reference: string): Promise<boolean> {
    const found = this.find(reference);
    if (!found) return false;
    const isId =
      found.name !== canonicalName(reference) && found.repoDigest !== canonicalName(reference);
    for (const { name, id } of this.list()) {
      if (name === found.name || (isId && id === found.id)) this.remove(name);
    }
    await this.collect();
    return true;
  }

  isComplete(image: StoredImage): boolean {
    return this.listLayerDirs(image).every((dir) => existsSync(`${dir}.json`));
  }

  hasLayer(diffId: string): boolean {
    return this.layer(diffId) !== undefined;
  }

  /**
   * Makes sure that a layer exists. It is unpacked by `unpack`, unless another process has done
   * this first.
   */
  async ensureLayer(diffId: string, unpack: (dir: string) => Promise<Unpacked>): Promise<void> {
    if (this.hasLayer(diffId)) return;
    const release = await waitForLock(
      this.clock,
      this.ensurePath("locks", layerDirName(diffId)),
      "exclusive",
    );
    try {
      if (this.hasLayer(diffId)) return;
      const dir = this.ensurePath("layers", layerDirName(diffId));
      const fresh = `${dir}.new`;
      for (const left of [dir, fresh, `${fresh}.whiteout`]) await removeTree(left);
      mkdirSync(fresh, { mode: 0o755 });
      try {
        const unpacked = await unpack(fresh);
        renameSync(fresh, dir);
        this.write(`${dir}.json`, { diffId, ...unpacked } satisfies LayerRecord);
      } finally {
        await removeTree(fresh);
      }
    } finally {
      release();
    }
  }

  /**
   * Returns the layers of an image, topmost first. A layer with opaque directories has an extra
   * layer below it that hides their old contents.
   */
  buildStack(diffIds: readonly string[]): { stack: string[]; sizeBytes: number } {
    // Of duplicate layers only the upper one is kept. It has all the files, and overlayfs rejects
    // duplicates.
    const lowestFirst = diffIds.filter((id, at) => diffIds.lastIndexOf(id) === at);
    let stack: string[] = [];
    let sizeBytes = 0;
    for (const diffId of lowestFirst) {
      const layer = this.layer(diffId);
      if (!layer) throw new Error(`layer ${diffId} is missing`);
      sizeBytes += layer.sizeBytes;
      const mask =
        layer.opaque.length > 0 && stack.length > 0 ? this.mask(stack, layer) : undefined;
      stack = [layerDirName(diffId), ...(mask ? [mask] : []), ...stack];
    }
    return { stack, sizeBytes };
  }

  /** Returns a stable path for a download, so that it can be resumed. */
  partialFile(digest: string, diffId: string): string {
    return this.ensurePath("partial", `${layerDirName(diffId)}${layerDirName(digest)}`);
  }

  /**
   * Pins the image's layers as long as `stateDir` exists. Returns false if the image was removed in
   * the meantime.
   */
  use(containerId: string, image: StoredImage, stateDir: string): boolean {
    this.write(this.useFile(containerId), {
      id: image.id,
      stack: image.stack,
      stateDir,
    } satisfies Use);
    const file = this.getFile(image.name);
    if (!existsSync(file) || !this.isComplete(image)) {
      this.release(containerId);
      return false;
    }
    if (!this.usesDir) this.markUsed(file);
    return true;
  }

  release(containerId: string): void {
    rmSync(this.useFile(containerId), { force: true });
  }

  /**
   * Makes the store respect the uses that another process records in `usesDir`, as long as
   * `stateDir` exists. Idempotent.
   */
  addReader(usesDir: string, stateDir: string): void {
    const file = join(this.dir, "readers", `${hashText(usesDir)}.json`);
    if (!existsSync(file)) this.write(file, { usesDir, stateDir } satisfies Reader);
  }

  /** Notes which images are in use now, because readers can't. */
  markUsedImages(): void {
    const used = new Set(this.uses().map(({ id }) => id));
    for (const { id, name } of this.list()) if (used.has(id)) this.markUsed(this.getFile(name));
  }

  /** Lists the images that no container uses, least recently used first. */
  unused(): { image: StoredImage; usedMs: number }[] {
    const used = new Set(this.uses().map(({ id }) => id));
    return this.records("images")
      .map((file) => {
        const image = readJson<StoredImage>(file);
        if (!image || used.has(image.id)) return undefined;
        return { image, usedMs: statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0 };
      })
      .filter((unused) => unused !== undefined)
      .sort((a, b) => a.usedMs - b.usedMs);
  }

  /** Prevents the removal of layers until the returned lock is released. */
  holdLayers(): Promise<() => void> {
    return waitForLock(this.clock, this.ensurePath("locks", "pulls"), "shared");
  }

  /**
   * Removes layers that no image and no container needs, and old partial downloads. Returns the
   * size of the removed layers in bytes. Does nothing while a pull is running.
   */
  async collect(): Promise<number> {
    if (!existsSync(this.dir)) return 0;
    const release = tryLock(this.ensurePath("locks", "pulls"), "exclusive");
    if (!release) return 0;
    try {
      const needed = new Set([...this.list(), ...this.uses()].flatMap(({ stack }) => stack));
      const layers = this.ensurePath("layers");
      const freedBytes = await removeLayers(layers, needed);
      await removeLeftovers(this.dir, this.clock.now());
      return freedBytes;
    } finally {
      release();
    }
  }

  private layer(diffId: string): LayerRecord | undefined {
    const record = readJson<LayerRecord>(join(this.dir, "layers", `${layerDirName(diffId)}.json`));
    return record?.diffId === diffId ? record : undefined;
  }

  private mask(below: readonly string[], { diffId, opaque }: LayerRecord): string | undefined {
    const name = layerDirName(hashText([diffId, ...below].join()));
    const dir = this.ensurePath("layers", name);
    if (existsSync(`${dir}.json`)) return name;
    const fresh = `${dir}.${WRITER}.new`;
    const whiteout = `${fresh}.whiteout`;
    rmSync(fresh, { recursive: true, force: true });
    rmSync(whiteout, { force: true });
    mkdirSync(fresh);
    try {
      execFileSync("mknod", [whiteout, "c", "0", "0"], { stdio: "pipe" });
      const under = below.map((layer) => join(this.dir, "layers", layer));
      if (!maskDirectories(under, opaque, fresh, (path) => linkSync(whiteout, path))) {
        return undefined;
      }
      if (!existsSync(dir)) renameSync(fresh, dir);
      this.write(`${dir}.json`, { diffId: "", sizeBytes: 0, opaque: [] } satisfies LayerRecord);
      return name;
    } finally {
      rmSync(fresh, { recursive: true, force: true });
      rmSync(whiteout, { force: true });
    }
  }

  /** Sets the file's modification time to now. Images that were used recently are removed last. */
  private markUsed(file: string): void {
    const now = new Date(this.clock.now());
    utimesSync(file, now, now);
  }

  private uses(): Use[] {
    const ofReaders = this.readLive<Reader>("readers").flatMap(({ usesDir }) =>
      listRecords(usesDir)
        .map((file) => readJson<Use>(file))
        .filter((use) => use !== undefined && use !== null),
    );
    return [...this.readLive<Use>("uses"), ...ofReaders];
  }

  /** Reads records, and deletes those whose cluster was removed. */
  private readLive<T extends { stateDir: string }>(kind: "uses" | "readers"): T[] {
    const live: T[] = [];
    for (const file of this.records(kind)) {
      const record = readJson<T>(file);
      if (record && !isMissing(record.stateDir)) {
        live.push(record);
      } else {
        rmSync(file, { force: true });
      }
    }
    return live;
  }

  private useFile(containerId: string): string {
    return join(this.usesDir ?? join(this.dir, "uses"), `${containerId}.json`);
  }

  private getFile(name: string): string {
    return join(this.dir, "images", `${hashText(canonicalName(name))}.json`);
  }

  private records(kind: "images" | "uses" | "readers"): string[] {
    return listRecords(join(this.dir, kind));
  }

  private ensurePath(kind: "layers" | "locks" | "partial", name = ""): string {
    mkdirSync(join(this.dir, kind), { recursive: true, mode: PRIVATE });
    return join(this.dir, kind, name);
  }

  /** Writes a record atomically. */
  private write(file: string, record: object): void {
    mkdirSync(join(file, ".."), { recursive: true });
    const fresh = join(file, "..", `.${basename(file)}.${WRITER}`);
    writeFileSync(fresh, JSON.stringify(record));
    renameSync(fresh, file);
  }
}

interface Use {
  id: string;
  stack: string[];
  stateDir: string;
}

interface Reader {
  usesDir: string;
  stateDir: string;
}

/**
 * Returns the paths of the records in a directory. An I/O error counts as no records, because none
 * of a reader's containers runs if its disk has failed.
 */
function listRecords(dir: string): string[] {
  const names = unlessErrorCode(["ENOENT", "ENOTDIR", "EIO"], () => readdirSync(dir)) ?? [];
  return names.filter((name) => /^[0-9a-f]+\.json$/.test(name)).map((name) => join(dir, name));
}

function readJson<T>(file: string): T | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    // After any other error, layers that are still in use would be collected.
    if (!hasErrorCode(error, "ENOENT") && !(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}

/**
 * Returns whether a path certainly doesn't exist. Unlike `!existsSync`, this is false for a path
 * that can't be examined, such as one of another user.
 */
function isMissing(path: string): boolean {
  try {
    statSync(path);
    return false;
  } catch (error) {
    return hasErrorCode(error, "ENOENT", "ENOTDIR");
  }
}
