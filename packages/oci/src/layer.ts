import { execFileSync } from "node:child_process";
import {
  linkSync,
  lutimesSync,
  mkdirSync,
  rmSync,
  statfsSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { extract, type Header } from "tar-stream";
import { capabilityText, setCapabilities } from "./capabilities.ts";
import { ImageError } from "./errors.ts";
import { classifyEntry, pathInside } from "./layer-rules.ts";
import { Owners } from "./owners.ts";
import { createLinkReader, lstatIfExists, realDirChecker, resolveInside } from "./symlinks.ts";

/** Limits for unpacking, so that a hostile or oversized archive can't fill the disk. */
export interface UnpackLimits {
  maxEntries: number;
  /** The disk space that has to stay free. */
  minFreeBytes: number;
}

export const UNPACK_LIMITS: UnpackLimits = {
  maxEntries: 2_000_000,
  minFreeBytes: 512 * 1024 * 1024,
};

export interface Unpacked {
  sizeBytes: number;
  /** Directories that hide the lower layers' contents. */
  opaque: string[];
}

interface Entry extends AsyncIterable<unknown> {
  header: Header;
  resume(): unknown;
}

const SMALL_BYTES = 256 * 1024;
const CHECK_BYTES = 64 * 1024 * 1024;
const CHECK_ENTRIES = 10_000;
/**
 * Whiteouts are hard links to a single device file. ext4 allows 65,000 links to a file, so a new
 * one is created after this number.
 */
const MAX_LINKS = 60_000;
const MAX_CAPABILITIES = 500;
/** Each FIFO costs a mkfifo process, which takes a few milliseconds. */
const MAX_PIPES = 100;
const CAPABILITY = "SCHILY.xattr.security.capability";

/**
 * Unpacks a layer archive as an overlayfs lower layer. `root` is an empty directory that no other
 * process writes to. Invariants:
 * 1. No file is written outside `root`. Symlinks are resolved as if `root` were "/", and no file is
 *    written through one.
 * 2. Directories get their permissions and times last, because a read-only directory couldn't be
 *    populated.
 * 3. A later entry may replace a directory with a symlink, so the final steps only touch files
 *    still reachable without following one.
 * @throws ImageError
 */
export async function unpackLayer(
  source: Readable,
  root: string,
  limits = UNPACK_LIMITS,
): Promise<Unpacked> {
  const unpacker = new Unpacker(root, limits);
  const archive = extract();
  const feeding = pipeline(source, archive as NodeJS.WritableStream);
  feeding.catch(() => {}); // the loop below throws the same error
  for await (const entry of archive) await unpacker.add(entry);
  await feeding;
  return unpacker.finish();
}

class Unpacker {
  private readonly root: string;
  private readonly limits: UnpackLimits;
  private readonly readLink: (path: string) => string | undefined;
  private readonly dirs = new Map<string, Header>();
  private readonly opaque = new Set<string>();
  /** File capabilities to set. Each entry is the text for setcap(8) and the path. */
  private readonly capabilities: [text: string, path: string][] = [];
  private readonly owners = new Owners();
  private readonly whiteout: string;
  private whiteouts = 0;
  private pipes = 0;
  private entries = 0;
  private sizeBytes = 0;
  private sinceCheck = { bytes: 0, entries: 0 };
  /** Caches the previous entry's parent directory, since most consecutive entries share it. */
  private parent = { given: "", real: "" };

  constructor(root: string, limits: UnpackLimits) {
    this.root = root;
    this.limits = limits;
    this.readLink = createLinkReader(root);
    this.whiteout = `${root}.whiteout`;
  }

  async add(entry: Entry): Promise<void> {
    const { header } = entry;
    if (++this.entries > this.limits.maxEntries) {
      throw new ImageError("invalid", `a layer has more than ${this.limits.maxEntries} files`);
    }
    this.checkSpace(0);
    const role = classifyEntry(header.name);
    if (role.kind === "opaque") this.opaque.add(this.resolve(role.dir));
    if (role.kind === "whiteout") this.addWhiteout(role.path);
    if (role.kind === "file") await this.addFile(role.path, header, entry);
    entry.resume();
  }

  async finish(): Promise<Unpacked> {
    rmSync(this.whiteout, { force: true });
    const isReal = realDirChecker(this.root);
    const isInRealDir = (full: string) => isReal(dirname(full.slice(this.root.length)));
    const dirs = [...this.dirs].filter(([path]) => isReal(path));
    const binaries = this.capabilities.filter(
      ([, full]) => isInRealDir(full) && lstatIfExists(full)?.isFile(),
    );
    for (const [path, header] of dirs.reverse()) {
      this.owners.set(this.at(path), header);
      utimesSync(this.at(path), getModificationTime(header), getModificationTime(header));
    }
    await this.owners.finish(isInRealDir);
    setCapabilities(binaries);
    return { sizeBytes: this.sizeBytes, opaque: [...this.opaque] };
  }

  private noteCapabilities(full: string, attribute: string | undefined): void {
    const text = attribute && capabilityText(Buffer.from(attribute, "utf8"));
    if (text && this.capabilities.length < MAX_CAPABILITIES) this.capabilities.push([text, full]);
  }

  private at(path: string): string {
    return join(this.root, path);
  }

  private resolve(path: string): string {
    try {
      return resolveInside(path, this.readLink);
    } catch (error) {
      throw new ImageError("invalid", (error as Error).message, { cause: error });
    }
  }

  /**
   * Resolves the symlinks in a path's parent directories, and creates the parent if it is missing.
   */
  private resolveParent(path: string): string {
    const given = dirname(path);
    if (given !== this.parent.given) {
      const real = this.resolve(given);
      if (this.whiteouts > 0) this.replaceWhiteouts(real);
      try {
        mkdirSync(this.at(real), { recursive: true });
      } catch (error) {
        throw new ImageError(
          "invalid",
          `"${path}" has a parent that is not a directory (${(error as Error).message})`,
          { cause: error },
        );
      }
      this.parent = { given, real };
    }
    return join(this.parent.real, path.slice(path.lastIndexOf("/") + 1));
  }

  /**
   * Turns whiteouts on the path to `dir` into directories. This is needed if a layer deletes a
   * lower layer's directory and then recreates it.
   */
  private replaceWhiteouts(dir: string): void {
    for (let end = dir.indexOf("/", 1); ; end = dir.indexOf("/", end + 1)) {
      const part = end < 0 ? dir : dir.slice(0, end);
      const existing = lstatIfExists(this.at(part));
      if (existing && isWhiteout(existing)) {
        rmSync(this.at(part));
        mkdirSync(this.at(part));
        this.opaque.add(part);
      }
      if (!existing || end < 0) return;
    }
  }

  private remove(path: string): void {
    rmSync(this.at(path), { recursive: true, force: true });
    this.parent = { given: "", real: "" };
  }

  private addWhiteout(path: string): void {
    const real = this.resolveParent(path);
    const existing = lstatIfExists(this.at(real));
    // Whiteouts only delete files of the layers below, whatever the order of the entries. Files of
    // this layer stay.
    if (existing?.isDirectory()) this.opaque.add(real);
    if (existing) return;
    if (this.whiteouts++ % MAX_LINKS === 0) {
      rmSync(this.whiteout, { force: true });
      execFileSync("mknod", [this.whiteout, "c", "0", "0"], { stdio: "pipe" });
    }
    linkSync(this.whiteout, this.at(real));
  }

  private async addFile(path: string, header: Header, entry: Entry): Promise<void> {
    if (path === "/") return void (header.type === "directory" && this.dirs.set("/", header));

    const real = this.resolveParent(path);
    const full = this.at(real);
    const existing = lstatIfExists(full);
    if (existing && !(existing.isDirectory() && header.type === "directory")) {
      // The directory replaces a deleted one, so it must hide the lower layers' contents.
      if (isWhiteout(existing) && header.type === "directory") this.opaque.add(real);
      this.remove(real);
    }

    switch (header.type) {
      case "directory":
        mkdirSync(full, { recursive: true });
        this.dirs.delete(real);
        this.dirs.set(real, header);
        return;
      case "symlink":
        symlinkSync(header.linkname || ".", full);
        this.parent = { given: "", real: "" };
        this.owners.set(full, header);
        lutimesSync(full, getModificationTime(header), getModificationTime(header));
        return;
      case "link":
        return this.addLink(header, full);
      case "file":
      case "contiguous-file":
        await this.write(full, header, entry);
        this.noteCapabilities(
          full,
          (header.pax as Record<string, string> | undefined)?.[CAPABILITY],
        );
        return;
      case "fifo":
        if (++this.pipes > MAX_PIPES) {
          throw new ImageError("invalid", `a layer has more than ${MAX_PIPES} named pipes`);
        }
        execFileSync("mkfifo", [full], { stdio: "pipe" });
        return this.owners.set(full, header);
      default: // devices are skipped, since a container gets them from the node
        return;
    }
  }

  private addLink(header: Header, full: string): void {
    const target = pathInside(header.linkname ?? "");
    const real = join(this.resolve(dirname(target)), target.slice(target.lastIndexOf("/") + 1));
    const existing = lstatIfExists(this.at(real));
    if (!existing || existing.isDirectory() || isWhiteout(existing)) {
      throw new ImageError(
        "invalid",
        `"${header.name}" is a link to "${header.linkname}", which its layer does not have`,
      );
    }
    linkSync(this.at(real), full);
    this.parent = { given: "", real: "" }; // the file may be a symbolic link itself
  }

  private async write(full: string, header: Header, entry: Entry): Promise<void> {
    const size = header.size ?? 0;
    if (size <= SMALL_BYTES) {
      const chunks: Buffer[] = [];
      for await (const chunk of entry) chunks.push(chunk as Buffer);
      writeFileSync(full, Buffer.concat(chunks), { flag: "wx", mode: 0o600 });
      this.checkSpace(size);
    } else {
      const file = await open(full, "wx", 0o600);
      try {
        for await (const chunk of entry) {
          await file.writeFile(chunk as Buffer);
          this.checkSpace((chunk as Buffer).length);
        }
      } finally {
        await file.close();
      }
    }
    this.owners.set(full, header);
    utimesSync(full, getModificationTime(header), getModificationTime(header));
  }

  private checkSpace(bytes: number): void {
    this.sizeBytes += bytes;
    this.sinceCheck.bytes += bytes;
    this.sinceCheck.entries++;
    if (
      this.sinceCheck.bytes < CHECK_BYTES &&
      this.sinceCheck.entries < CHECK_ENTRIES &&
      this.entries > 1
    ) {
      return;
    }
    this.sinceCheck = { bytes: 0, entries: 0 };
    const { bavail, bsize, ffree, files } = statfsSync(this.root);
    if (bavail * bsize < this.limits.minFreeBytes || (files > 0 && ffree < CHECK_ENTRIES * 2)) {
      throw new ImageError("unavailable", "no space left on device: the layer would fill the disk");
    }
  }
}

/**
 * Returns whether a file marks a deleted one for overlayfs: a character device with the number 0/0.
 */
export const isWhiteout = (stats: { isCharacterDevice(): boolean; rdev: number }): boolean =>
  stats.isCharacterDevice() && stats.rdev === 0;

const getModificationTime = (header: Header): Date => header.mtime ?? new Date(0);
