import { createReadStream, createWriteStream, lstatSync, readlinkSync, type Stats } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { constants, createZstdCompress } from "node:zlib";
import { locate, namesIn } from "@flotilla/oci/stack.ts";
import { type Header, type Pack, pack } from "tar-stream";
import { DESCRIPTION, KEYS, zoneOf } from "./format.ts";

export interface PackJob {
  output: string;
  /** The text of export.json. */
  description: string;
  /** The file with etcd's keys. */
  keys: string;
  trees: Tree[];
}

export interface Tree {
  /** Its path in the archive, such as "nodes/cp1". */
  path: string;
  /** The directories that it is merged from, as by overlayfs, the topmost first. */
  layers: string[];
  /** Paths in the tree that are left out. */
  exclude: string[];
}

export interface PackResult {
  /** The paths of the device files, which an archive can't have. */
  devices: string[];
}

interface Entry {
  path: string;
  source: string;
  stats: Stats;
}

const CHUNK_BYTES = 2 ** 20;

/** Writes an archive to a new file that only its owner can read. Sockets and named pipes are left out, since they hold no data. */
export async function packArchive({ output, description, keys, trees }: PackJob): Promise<PackResult> {
  const archive = pack();
  const compress = createZstdCompress({ chunkSize: CHUNK_BYTES, params: { [constants.ZSTD_c_checksumFlag]: 1 } });
  const writing = pipeline(archive, compress, createWriteStream(output, { flags: "wx", mode: 0o600, flush: true }));
  const packer = new Packer(archive);
  const add = async () => {
    archive.entry({ name: DESCRIPTION }, description);
    await packer.add({ path: KEYS, source: keys, stats: lstatSync(keys) });
    for (const name of ["images", "nodes"]) archive.entry({ name, type: "directory" });
    for (const tree of trees) for (const entry of walk(tree, "")) await packer.add(entry);
    archive.finalize();
  };
  await Promise.all([writing, add().catch((error) => archive.destroy(error))]);
  return { devices: packer.devices };
}

/** Outside of volumes and images, it skips what belongs to the host or to Flotilla: symlinks, and directories without files. */
function* walk(tree: Tree, path: string): Generator<Entry> {
  const source = locate(tree.layers, path);
  if (source === undefined || tree.exclude.includes(path)) return;
  const entry = { path: join(tree.path, path), source, stats: lstatSync(source) };
  const zone = zoneOf(entry.path);
  if (!entry.stats.isDirectory()) {
    if (zone === "content" || (zone === "node-file" && entry.stats.isFile())) yield entry;
    return;
  }
  let isListed = zone === "content" || zone === "root" || path === "";
  if (isListed) yield entry;
  for (const name of namesIn(tree.layers, path).sort()) {
    for (const child of walk(tree, join(path, name))) {
      if (!isListed) yield entry;
      isListed = true;
      yield child;
    }
  }
}

class Packer {
  readonly devices: string[] = [];
  private readonly archive: Pack;
  /** The first path of each file that has hard links, by its volume or image and its inode. */
  private readonly linked = new Map<string, string>();
  private root = "";

  constructor(archive: Pack) {
    this.archive = archive;
  }

  async add({ path, source, stats }: Entry): Promise<void> {
    const header = { name: path, mode: stats.mode & 0o7777, uid: stats.uid, gid: stats.gid, mtime: stats.mtime };
    const zone = zoneOf(path);
    if (zone === "root") this.root = path;
    if (stats.isDirectory()) return this.addHeader({ ...header, type: "directory" });
    if (stats.isSymbolicLink()) return this.addHeader({ ...header, type: "symlink", linkname: readlinkSync(source) });
    if (stats.isCharacterDevice() || stats.isBlockDevice()) this.devices.push(path);
    if (!stats.isFile()) return;
    const inode = `${this.root} ${stats.dev} ${stats.ino}`;
    const first = zone === "content" ? this.linked.get(inode) : undefined;
    if (first) return this.addHeader({ ...header, type: "link", linkname: first });
    if (zone === "content" && stats.nlink > 1) this.linked.set(inode, path);
    const sink = this.archive.entry({ ...header, size: stats.size });
    await pipeline(createReadStream(source, { highWaterMark: Math.min(CHUNK_BYTES, stats.size + 1) }), sink as NodeJS.WritableStream);
  }

  private addHeader(header: Partial<Header> & { name: string }): Promise<void> {
    return new Promise((resolve, reject) => void this.archive.entry(header, (error) => (error ? reject(error) : resolve())));
  }
}
