import {
  chmodSync,
  closeSync,
  createReadStream,
  ftruncateSync,
  lchownSync,
  linkSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writeSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createZstdDecompress } from "node:zlib";
import { hasErrorCode, siBytes, unlessErrorCode } from "@flotilla/base";
import { createFifo, setTimes, setXattr } from "@flotilla/linux/files.ts";
import { encodePath } from "@flotilla/process/raw-paths.ts";
import { extract } from "tar-stream";
import { DESCRIPTION, getZone, isPortableXattr, KEYS, MANIFEST, MAX_PATH_BYTES } from "./format.ts";
import { decodeHeader, type FileHeader } from "./headers.ts";

export interface UnpackJob {
  input: string;
  /** An empty directory that no other process writes to. */
  target: string;
  /**
   * The limit for the decompressed archive. Each entry counts as a block of the disk, in addition
   * to its data.
   */
  maxBytes: number;
  maxEntries: number;
  maxKeysBytes: number;
}

export interface UnpackResult {
  /** The first few paths on nodes that are outside of volumes. */
  nodeFiles: string[];
}

const MAX_DESCRIPTION_BYTES = 2 ** 20;
const BLOCK_BYTES = 4096;
const CHUNK_BYTES = 2 ** 20;
const MAX_MANIFEST_BYTES = 256 * 2 ** 20;
const MAX_REPORTED_PATHS = 20;
const ZEROS = Buffer.alloc(BLOCK_BYTES);

/**
 * Unpacks an untrusted archive. Invariants:
 * 1. An entry's parent is a directory that an earlier entry has created, and no entry replaces
 *    another. So no symlink is ever followed.
 * 2. Only volumes and images have named pipes, symlinks and hard links, and a hard link stays
 *    inside its volume or image.
 * 3. There are no device files or sockets, and no extended attributes that belong to the host.
 * @throws Error that names the entry
 */
export async function unpackArchive(job: UnpackJob): Promise<UnpackResult> {
  const unpacker = new Unpacker(job);
  const archive = extract();
  async function* counted(chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks) {
      unpacker.count(chunk.length);
      yield chunk;
    }
  }
  const source = createReadStream(job.input, { highWaterMark: CHUNK_BYTES });
  const reading = pipeline(
    source,
    createZstdDecompress({ chunkSize: CHUNK_BYTES }),
    counted,
    archive as NodeJS.WritableStream,
  );
  const add = async () => {
    for await (const entry of archive) {
      await unpacker.add(decodeHeader(entry.header), entry as AsyncIterable<Buffer>);
    }
  };
  // If an entry is rejected, reading fails too, with a message that says nothing.
  const [added, read] = await Promise.allSettled([add(), reading]);
  if (read.status === "rejected" && hasErrorCode(read.reason, "ZSTD_error_prefix_unknown")) {
    throw new Error("it is not a file of `flotilla snapshot export`", { cause: read.reason });
  }
  for (const result of [added, read]) if (result.status === "rejected") throw result.reason;
  return unpacker.finish();
}

class Unpacker {
  private readonly job: UnpackJob;
  private readonly directories = new Map<string, FileHeader>();
  private readonly nodeFiles: string[] = [];
  /** The volume or image that is being unpacked, and its files other than directories. */
  private content = { root: "", files: new Set<string>() };
  private sizeBytes = 0;
  private entries = 0;

  constructor(job: UnpackJob) {
    this.job = job;
  }

  count(bytes: number): void {
    this.sizeBytes += bytes;
    if (this.sizeBytes > this.job.maxBytes) {
      throw new Error(
        `it needs more than the ${siBytes(this.job.maxBytes)} that the disk has room for`,
      );
    }
  }

  async add(header: FileHeader, data: AsyncIterable<Buffer>): Promise<void> {
    const path = header.type === "directory" ? header.name.replace(/\/$/, "") : header.name;
    if (++this.entries > this.job.maxEntries) {
      throw new Error(`it has more than ${this.job.maxEntries} files`);
    }
    this.count(BLOCK_BYTES);
    const problem = this.findProblem(path, header);
    if (problem) throw new Error(`${JSON.stringify(path.slice(0, 200))} ${problem}`);
    const zone = getZone(path);
    const full = this.locate(path);
    if (zone === "root") this.content = { root: path, files: new Set() };
    if (zone === "node-file") this.noteNodeFile(path);
    if (header.type === "link") return linkSync(this.locate(header.linkname), full);
    if (header.type === "directory") {
      mkdirSync(full, 0o755);
      this.directories.set(path, header);
      return;
    }
    if (header.type === "symlink") {
      symlinkSync(encodePath(header.linkname), full);
    } else if (header.type === "fifo") {
      createFifo(full);
    } else {
      await writeSparse(full, data);
    }
    if (zone === "content") this.content.files.add(path);
    if (zone !== "unknown") setAttributes(full, header);
  }

  /**
   * Sets the attributes of the directories, and returns the result. Directories come last, because
   * adding entries changes their times.
   */
  finish(): UnpackResult {
    for (const [path, header] of [...this.directories].reverse()) {
      if (getZone(path) !== "parent") setAttributes(this.locate(path), header);
    }
    return { nodeFiles: this.nodeFiles };
  }

  private locate(path: string): Buffer {
    return encodePath(join(this.job.target, path));
  }

  private findProblem(
    path: string,
    { type, size, linkname, xattrs }: FileHeader,
  ): string | undefined {
    const isNormal = path.split("/").every((name) => name !== "" && name !== "." && name !== "..");
    if (!isNormal || path.includes("\0") || encodePath(path).length > MAX_PATH_BYTES) {
      return "is not a valid relative path";
    }
    if (path.includes("/") && !this.directories.has(dirname(path))) {
      return "is not in a directory of the archive";
    }
    if (type !== "file" && size > 0) return "has data, but is not a regular file";
    if (!xattrs.every(([name]) => isPortableXattr(name))) {
      return "has an extended attribute that belongs to the host";
    }

    switch (getZone(path)) {
      case "unknown": {
        const maxBytes = new Map([
          [DESCRIPTION, MAX_DESCRIPTION_BYTES],
          [MANIFEST, MAX_MANIFEST_BYTES],
          [KEYS, this.job.maxKeysBytes],
        ]).get(path);
        if (maxBytes === undefined || type !== "file") return "doesn't belong in a snapshot";
        return size > maxBytes ? `is larger than ${siBytes(maxBytes)}` : undefined;
      }
      case "parent":
      case "root":
        return type === "directory" ? undefined : "must be a directory";
      case "node-file":
        return type === "directory" || type === "file"
          ? undefined
          : "must be a regular file or a directory";
      case "content":
        if (!path.startsWith(`${this.content.root}/`)) return "is out of order";
        if (type === "link") {
          return this.content.files.has(linkname)
            ? undefined
            : "is a hard link to a file outside of its volume";
        }
        return ["directory", "file", "symlink", "fifo"].includes(type)
          ? undefined
          : `is a ${type ?? "special file"}`;
    }
  }

  /** Records a node's file for the report. An entry replaces its directory in the list. */
  private noteNodeFile(path: string): void {
    if (this.nodeFiles.at(-1) === dirname(path)) this.nodeFiles.pop();
    if (this.nodeFiles.length < MAX_REPORTED_PATHS) this.nodeFiles.push(path);
  }
}

/** Writes a new file. Blocks of zeros become holes, since the original may have been sparse. */
async function writeSparse(file: Buffer, data: AsyncIterable<Buffer>): Promise<void> {
  const fd = openSync(file, "wx", 0o600);
  try {
    let offset = 0;
    for await (const chunk of data) {
      for (const { start, end } of findDataRanges(chunk, offset)) {
        for (let at = start; at < end;) at += writeSync(fd, chunk, at, end - at, offset + at);
      }
      offset += chunk.length;
    }
    ftruncateSync(fd, offset);
  } finally {
    closeSync(fd);
  }
}

/**
 * Returns the ranges of a chunk that aren't blocks of zeros. The chunk is at `offset` in its file.
 */
function findDataRanges(chunk: Buffer, offset: number): { start: number; end: number }[] {
  const ranges: { start: number; end: number }[] = [];
  for (let start = 0, end = 0; start < chunk.length; start = end) {
    end = Math.min(chunk.length, start + BLOCK_BYTES - ((offset + start) % BLOCK_BYTES));
    if (ZEROS.compare(chunk, start, end, 0, end - start) === 0) continue;

    const last = ranges.at(-1);
    if (last?.end === start) {
      last.end = end;
    } else {
      ranges.push({ start, end });
    }
  }
  return ranges;
}

function setAttributes(path: Buffer, { type, uid, gid, mode, mtimeNs, xattrs }: FileHeader): void {
  // EINVAL: the user namespace doesn't have this user, so no container can run as it either.
  unlessErrorCode(["EINVAL"], () => lchownSync(path, uid, gid));
  // chown clears the setuid bit and file capabilities.
  for (const [name, value] of xattrs) setXattr(path, name, value);
  if (type !== "symlink") chmodSync(path, mode);
  setTimes(path, mtimeNs);
}
