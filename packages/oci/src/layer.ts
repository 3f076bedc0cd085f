import { execFileSync } from "node:child_process";
import { linkSync, lutimesSync, mkdirSync, rmSync, statfsSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { extract, type Header } from "tar-stream";
import { capabilityText, setCapabilities } from "./capabilities.ts";
import { ImageError } from "./errors.ts";
import { linksOf, lstatIfThere, realFolders, resolveInside } from "./inside.ts";
import { pathInside, roleOf } from "./layer-rules.ts";
import { Owners } from "./owners.ts";

/** Limits for unpacking, so that neither a hostile archive nor a big one fills the machine. */
export interface UnpackLimits {
  entries_max: number;
  /** The disk space that has to stay free. */
  free_bytes_min: number;
}

export const UNPACK_LIMITS: UnpackLimits = { entries_max: 2_000_000, free_bytes_min: 512 * 1024 * 1024 };

export interface Unpacked {
  size_bytes: number;
  /** Folders that hide everything that the layers below have in them. */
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
 * Whiteouts are hard links to a single device file. ext4 allows 65,000 links to a file, so a new one is created after this
 * number.
 */
const LINKS_MAX = 60_000;
const CAPABILITIES_MAX = 500;
/** A program creates each pipe, which takes a few milliseconds. */
const PIPES_MAX = 100;
const CAPABILITY = "SCHILY.xattr.security.capability";

/**
 * Unpacks a layer's archive in the form that overlayfs needs for a lower layer. `root` is an empty folder that no other process
 * writes to. Invariants:
 * 1. No file of the archive is written outside of `root`. Links are followed as if `root` were "/", and no file is written
 *    through a link.
 * 2. Folders get their permissions and times last, because nothing could be written to a read-only folder.
 * 3. A later entry may replace a folder by a link. So whatever is done last is only done to files that can still be reached without
 *    following a link.
 * @throws ImageError
 */
export async function unpackLayer(source: Readable, root: string, limits = UNPACK_LIMITS): Promise<Unpacked> {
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
  private readonly linkOf: (path: string) => string | undefined;
  private readonly folders = new Map<string, Header>();
  private readonly opaque = new Set<string>();
  /** File capabilities, which give a program rights without root. Each entry has the text for setcap(8) and the path. */
  private readonly capabilities: string[][] = [];
  private readonly owners = new Owners();
  private readonly whiteout: string;
  private whiteouts = 0;
  private pipes = 0;
  private entries = 0;
  private size_bytes = 0;
  private sinceCheck = { bytes: 0, entries: 0 };
  /** The parent folder of the last entry. It is kept, because most entries are in the same folder as the one before. */
  private parent = { given: "", real: "" };

  constructor(root: string, limits: UnpackLimits) {
    this.root = root;
    this.limits = limits;
    this.linkOf = linksOf(root);
    this.whiteout = `${root}.whiteout`;
  }

  async add(entry: Entry): Promise<void> {
    const { header } = entry;
    if (++this.entries > this.limits.entries_max) throw new ImageError("invalid", `a layer has more than ${this.limits.entries_max} files`);
    this.checkSpace(0);
    const role = roleOf(header.name);
    if (role.kind === "opaque") this.opaque.add(this.resolve(role.folder));
    if (role.kind === "whiteout") this.addWhiteout(role.path);
    if (role.kind === "file") await this.addFile(role.path, header, entry);
    entry.resume();
  }

  async finish(): Promise<Unpacked> {
    rmSync(this.whiteout, { force: true });
    const isReal = realFolders(this.root);
    const isInRealFolder = (full: string) => isReal(dirname(full.slice(this.root.length)));
    const folders = [...this.folders].filter(([path]) => isReal(path));
    const programs = this.capabilities.filter(([, full]) => isInRealFolder(full!) && lstatIfThere(full!)?.isFile());
    for (const [path, header] of folders.reverse()) {
      this.owners.set(this.at(path), header);
      utimesSync(this.at(path), timeOf(header), timeOf(header));
    }
    await this.owners.finish(isInRealFolder);
    setCapabilities(programs);
    return { size_bytes: this.size_bytes, opaque: [...this.opaque] };
  }

  private noteCapabilities(full: string, attribute: string | undefined): void {
    const text = attribute && capabilityText(Buffer.from(attribute, "utf8"));
    if (text && this.capabilities.length < CAPABILITIES_MAX) this.capabilities.push([text, full]);
  }

  private at(path: string): string {
    return join(this.root, path);
  }

  private resolve(path: string): string {
    try {
      return resolveInside(path, this.linkOf);
    } catch (error) {
      throw new ImageError("invalid", (error as Error).message, { cause: error });
    }
  }

  /** Resolves the links in a path's parent folders, and creates the parent if it is missing. */
  private place(path: string): string {
    const given = dirname(path);
    if (given !== this.parent.given) {
      const real = this.resolve(given);
      if (this.whiteouts > 0) this.replaceWhiteouts(real);
      try {
        mkdirSync(this.at(real), { recursive: true });
      } catch (error) {
        throw new ImageError("invalid", `"${path}" lies in something that is no folder (${(error as Error).message})`, { cause: error });
      }
      this.parent = { given, real };
    }
    return join(this.parent.real, path.slice(path.lastIndexOf("/") + 1));
  }

  /**
   * Turns whiteouts on the way to `folder` into folders. This is needed if a layer deletes a folder of the layers below and then
   * creates it again.
   */
  private replaceWhiteouts(folder: string): void {
    for (let end = folder.indexOf("/", 1); ; end = folder.indexOf("/", end + 1)) {
      const part = end < 0 ? folder : folder.slice(0, end);
      const there = lstatIfThere(this.at(part));
      if (there && isWhiteout(there)) {
        rmSync(this.at(part));
        mkdirSync(this.at(part));
        this.opaque.add(part);
      }
      if (!there || end < 0) return;
    }
  }

  private remove(path: string): void {
    rmSync(this.at(path), { recursive: true, force: true });
    this.parent = { given: "", real: "" };
  }

  private addWhiteout(path: string): void {
    const real = this.place(path);
    const there = lstatIfThere(this.at(real));
    // Whiteouts only delete files of the layers below, whatever the order of the entries. Files of this layer stay.
    if (there?.isDirectory()) this.opaque.add(real);
    if (there) return;
    if (this.whiteouts++ % LINKS_MAX === 0) {
      rmSync(this.whiteout, { force: true });
      execFileSync("mknod", [this.whiteout, "c", "0", "0"], { stdio: "pipe" });
    }
    linkSync(this.whiteout, this.at(real));
  }

  private async addFile(path: string, header: Header, entry: Entry): Promise<void> {
    if (path === "/") return void (header.type === "directory" && this.folders.set("/", header));
    const real = this.place(path);
    const full = this.at(real);
    const there = lstatIfThere(full);
    if (there && !(there.isDirectory() && header.type === "directory")) {
      // The folder replaces a deleted one, so it must not show what the layers below have in it.
      if (isWhiteout(there) && header.type === "directory") this.opaque.add(real);
      this.remove(real);
    }
    switch (header.type) {
      case "directory":
        mkdirSync(full, { recursive: true });
        this.folders.delete(real);
        this.folders.set(real, header);
        return;
      case "symlink":
        symlinkSync(header.linkname || ".", full);
        this.parent = { given: "", real: "" };
        this.owners.set(full, header);
        lutimesSync(full, timeOf(header), timeOf(header));
        return;
      case "link":
        return this.addLink(header, full);
      case "file":
      case "contiguous-file":
        await this.write(full, header, entry);
        this.noteCapabilities(full, (header.pax as Record<string, string> | undefined)?.[CAPABILITY]);
        return;
      case "fifo":
        if (++this.pipes > PIPES_MAX) throw new ImageError("invalid", `a layer has more than ${PIPES_MAX} named pipes`);
        execFileSync("mkfifo", [full], { stdio: "pipe" });
        return this.owners.set(full, header);
      default: // devices are skipped, since a container gets them from the machine
        return;
    }
  }

  private addLink(header: Header, full: string): void {
    const target = pathInside(header.linkname ?? "");
    const real = join(this.resolve(dirname(target)), target.slice(target.lastIndexOf("/") + 1));
    const there = lstatIfThere(this.at(real));
    if (!there || there.isDirectory() || isWhiteout(there)) {
      throw new ImageError("invalid", `"${header.name}" is a link to "${header.linkname}", which its layer does not have`);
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
    utimesSync(full, timeOf(header), timeOf(header));
  }

  private checkSpace(bytes: number): void {
    this.size_bytes += bytes;
    this.sinceCheck.bytes += bytes;
    this.sinceCheck.entries++;
    if (this.sinceCheck.bytes < CHECK_BYTES && this.sinceCheck.entries < CHECK_ENTRIES && this.entries > 1) return;
    this.sinceCheck = { bytes: 0, entries: 0 };
    const { bavail, bsize, ffree, files } = statfsSync(this.root);
    if (bavail * bsize < this.limits.free_bytes_min || (files > 0 && ffree < CHECK_ENTRIES * 2)) {
      throw new ImageError("unavailable", "no space left on device: the layer would fill the disk");
    }
  }
}

/** Whether a file marks a deleted one for overlayfs: a character device with the number 0/0. */
export const isWhiteout = (stats: { isCharacterDevice(): boolean; rdev: number }): boolean => stats.isCharacterDevice() && stats.rdev === 0;

const timeOf = (header: Header): Date => header.mtime ?? new Date(0);
