import {
  type BigIntStats,
  createReadStream,
  createWriteStream,
  constants as fsConstants,
  lstatSync,
} from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { constants, createZstdCompress } from "node:zlib";
import { isWithin } from "@flotilla/base";
import { readXattrs } from "@flotilla/linux/files.ts";
import { locate, namesIn } from "@flotilla/oci/stack.ts";
import { encodePath, readLink } from "@flotilla/process/raw-paths.ts";
import { type Pack, pack } from "tar-stream";
import { DESCRIPTION, getZone, isPortableXattr, KEYS, MANIFEST, MAX_PATH_BYTES } from "./format.ts";
import { encodeHeader, type FileHeader } from "./headers.ts";
import { checksumContents, checksumFile, formatManifest } from "./manifest.ts";

export interface PackJob {
  output: string;
  /** The text of export.json. */
  description: string;
  /** The file with etcd's keys. */
  keys: string;
  trees: Tree[];
}

export interface Tree {
  /** The tree's path in the archive, such as "nodes/cp1". */
  path: string;
  /** The directories that the tree is merged from, as by overlayfs, the topmost first. */
  layers: string[];
  /** Paths in the tree that are left out. */
  exclude: string[];
  /** The paths of PersistentVolumes in the tree, which users may have put anywhere. */
  volumes?: string[];
}

export interface PackResult {
  /**
   * What an archive can't have: device files, the host's extended attributes, and some symlinks.
   */
  omitted: string[];
}

interface Entry {
  path: string;
  source: string;
  stats: BigIntStats;
}

const CHUNK_BYTES = 2 ** 20;

/**
 * Writes an archive to a new file that only its owner can read. Sockets are left out, since nothing
 * can listen on them again.
 */
export async function packArchive({
  output,
  description,
  keys,
  trees,
}: PackJob): Promise<PackResult> {
  const archive = pack();
  const compress = createZstdCompress({
    chunkSize: CHUNK_BYTES,
    params: { [constants.ZSTD_c_checksumFlag]: 1 },
  });
  const writing = pipeline(
    archive,
    compress,
    createWriteStream(output, { flags: "wx", mode: 0o600, flush: true }),
  );
  const packer = new Packer(archive);
  const add = async () => {
    archive.entry({ name: DESCRIPTION }, description);
    packer.checksums.set(
      DESCRIPTION,
      checksumContents(fsConstants.S_IFREG, Buffer.from(description)),
    );
    await packer.add({ path: KEYS, source: keys, stats: lstatSync(keys, { bigint: true }) });

    for (const name of ["images", "nodes"]) {
      archive.entry({ name, type: "directory" });
      packer.checksums.set(name, checksumContents(fsConstants.S_IFDIR));
    }
    for (const tree of trees) for (const entry of walk(tree, "")) await packer.add(entry);

    archive.entry({ name: MANIFEST }, formatManifest(packer.checksums));
    archive.finalize();
  };
  await Promise.all([writing, add().catch((error) => archive.destroy(error))]);
  return { omitted: packer.omitted };
}

/**
 * Yields the entries of a tree at and below a path. Outside of volumes and images, it skips what
 * belongs to the host or to Flotilla: symlinks, and directories without files.
 */
function* walk(tree: Tree, path: string): Generator<Entry> {
  const source = locate(tree.layers, path);
  if (source === undefined || tree.exclude.includes(path)) return;
  const entry = {
    path: join(tree.path, path),
    source,
    stats: lstatSync(encodePath(source), { bigint: true }),
  };
  const zone = getZone(entry.path);
  const isData = zone === "content" || tree.volumes?.some((each) => isWithin(path, each));
  if (!entry.stats.isDirectory()) {
    if (isData || (zone === "node-file" && entry.stats.isFile())) yield entry;
    return;
  }
  let isListed = isData || zone === "root" || path === "";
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
  readonly omitted: string[] = [];
  readonly checksums = new Map<string, string>();
  private readonly archive: Pack;
  /** The first path of each file that has hard links, by its volume or image and its inode. */
  private readonly linked = new Map<string, string>();
  private root = "";

  constructor(archive: Pack) {
    this.archive = archive;
  }

  async add(entry: Entry): Promise<void> {
    const { path, source, stats } = entry;
    if (stats.isSocket()) return;
    if (stats.isCharacterDevice() || stats.isBlockDevice()) {
      return void this.omitted.push(`the device file ${path}`);
    }
    if (getZone(path) !== "content" && !stats.isFile() && !stats.isDirectory()) {
      return void this.omitted.push(`the ${stats.isFIFO() ? "FIFO" : "symlink"} ${path}`);
    }
    if (encodePath(path).length > MAX_PATH_BYTES) {
      throw new Error(`${path.slice(0, 200)}… is longer than ${MAX_PATH_BYTES} bytes`);
    }

    const header = this.readHeader(entry);
    const first = this.findFirstLink(entry);
    this.checksums.set(
      path,
      this.checksums.get(first ?? path) ?? checksumFile(source, { coversAttributes: false }),
    );

    if (first) return this.addHeader({ ...header, type: "link", linkname: first });
    if (stats.isDirectory()) return this.addHeader({ ...header, type: "directory" });
    if (stats.isSymbolicLink()) {
      return this.addHeader({ ...header, type: "symlink", linkname: readLink(source) });
    }
    if (stats.isFIFO()) return this.addHeader({ ...header, type: "fifo" });

    const size = Number(stats.size);
    const sink = this.archive.entry(encodeHeader({ ...header, type: "file", size }));
    await pipeline(
      createReadStream(encodePath(source), { highWaterMark: Math.min(CHUNK_BYTES, size + 1) }),
      sink as NodeJS.WritableStream,
    );
  }

  private readHeader({ path, source, stats }: Entry): Omit<FileHeader, "type"> {
    const xattrs = readXattrs(encodePath(source));
    for (const [name] of xattrs) {
      // With SELinux, every file has a label, and gets a new one wherever it is unpacked.
      if (!isPortableXattr(name) && name !== "security.selinux") {
        this.omitted.push(`the attribute ${name} of ${path}`);
      }
    }

    return {
      name: path,
      linkname: "",
      size: 0,
      mode: Number(stats.mode) & 0o7777,
      uid: Number(stats.uid),
      gid: Number(stats.gid),
      mtimeNs: stats.mtimeNs,
      xattrs: xattrs.filter(([name]) => isPortableXattr(name)),
    };
  }

  /**
   * Returns the earlier path in this volume or image that an entry is a hard link to. It must be
   * called for each entry in turn.
   */
  private findFirstLink({ path, stats }: Entry): string | undefined {
    const zone = getZone(path);
    if (zone === "root") this.root = path;
    if (zone !== "content" || stats.isDirectory() || stats.nlink === 1n) return undefined;

    const inode = `${this.root} ${stats.dev} ${stats.ino}`;
    const first = this.linked.get(inode);
    if (!first) this.linked.set(inode, path);
    return first;
  }

  private addHeader(header: FileHeader): Promise<void> {
    return new Promise(
      (resolve, reject) =>
        void this.archive.entry(encodeHeader(header), (error) =>
          error ? reject(error) : resolve(),
        ),
    );
  }
}
