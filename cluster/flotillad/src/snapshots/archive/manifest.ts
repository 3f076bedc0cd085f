// manifest.jsonl has the line [PATH, SHA-256] for each file and directory of a snapshot. The lines
// are in the order of a sorted depth-first walk, so a directory is compared with its manifest in
// one pass.

import { createHash, type Hash } from "node:crypto";
import {
  closeSync,
  constants,
  createReadStream,
  createWriteStream,
  existsSync,
  lstatSync,
  openSync,
  readSync,
  renameSync,
} from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream/promises";
import { readXattrs, seekData } from "@flotilla/linux/files.ts";
import { encodePath, readLink, readNames } from "@flotilla/process/raw-paths.ts";
import { isPortableXattr, MANIFEST, SUMMARY } from "./format.ts";

export interface ManifestJob {
  directory: string;
  /**
   * Whether checksums also cover modes, owners and extended attributes. The checksums of an export
   * don't, because a host without root may not have all owners. None cover times, which backup
   * tools round.
   */
  coversAttributes: boolean;
}

export interface VerifyResult {
  /** The first difference from the manifest, if there is one. */
  damage?: string;
}

const PARTIAL_MANIFEST = `${MANIFEST}.partial`;
const UNLISTED = [MANIFEST, PARTIAL_MANIFEST, SUMMARY];
const CHUNK_BYTES = 2 ** 16;
const ZEROS = Buffer.alloc(CHUNK_BYTES);
const chunk = Buffer.alloc(CHUNK_BYTES);

/** Adds a manifest to a directory. It appears when it is complete. */
export async function writeManifest({ directory, coversAttributes }: ManifestJob): Promise<void> {
  function* lines() {
    for (const path of walk(directory)) {
      yield `${formatLine(path, checksumFile(join(directory, path), { coversAttributes }))}\n`;
    }
  }

  await pipeline(lines(), createWriteStream(join(directory, PARTIAL_MANIFEST), { flush: true }));
  renameSync(join(directory, PARTIAL_MANIFEST), join(directory, MANIFEST));
}

/** Returns the manifest with these checksums, which are by path. */
export function formatManifest(checksums: ReadonlyMap<string, string>): string {
  const sorted = [...checksums].sort(([a], [b]) => (isWalkedBefore(a, b) ? -1 : 1));
  return sorted.map(([path, checksum]) => `${formatLine(path, checksum)}\n`).join("");
}

/**
 * Compares a directory with its manifest. The manifest may be untrusted, so its paths are never
 * opened.
 */
export async function verifyManifest({
  directory,
  coversAttributes,
}: ManifestJob): Promise<VerifyResult> {
  const report = (path: string, problem: string) => ({
    damage: `${JSON.stringify(path.slice(0, 300))} ${problem}`,
  });
  if (!existsSync(join(directory, MANIFEST))) return report(MANIFEST, "is missing");

  const paths = walk(directory);
  const input = createReadStream(join(directory, MANIFEST));
  try {
    for await (const line of createInterface({ input })) {
      const listed = parsePath(line);
      if (listed === undefined) return report(MANIFEST, "has an invalid line");

      const found = paths.next().value;
      if (found === undefined || isWalkedBefore(listed, found)) return report(listed, "is missing");
      if (found !== listed) return report(found, "is not in the manifest");
      if (line !== formatLine(found, checksumFile(join(directory, found), { coversAttributes }))) {
        return report(found, "has changed");
      }
    }
  } finally {
    input.destroy();
  }

  const extra = paths.next().value;
  return extra === undefined ? {} : report(extra, "is not in the manifest");
}

/** Returns the checksum of a file of any type. A directory's checksum doesn't cover its entries. */
export function checksumFile(
  path: string,
  { coversAttributes }: { coversAttributes: boolean },
): string {
  const file = encodePath(path);
  const stats = lstatSync(file);
  const hash = startHash(stats.mode & constants.S_IFMT, stats.isFile() ? stats.size : 0);

  if (coversAttributes) {
    const xattrs = readXattrs(file).filter(([name]) => isPortableXattr(name));
    hash.update(JSON.stringify([stats.mode, stats.uid, stats.gid, stats.rdev, xattrs]));
  }
  if (stats.isSymbolicLink()) hash.update(encodePath(readLink(path)));
  if (stats.isFile()) hashData(hash, file);

  return hash.digest("hex");
}

/**
 * Returns the checksum, without attributes, of a file that isn't on a disk. `type` is `S_IFREG` or
 * `S_IFDIR`.
 */
export function checksumContents(type: number, data = Buffer.alloc(0)): string {
  const hash = startHash(type, data.length);
  for (let offset = 0; offset < data.length; offset += CHUNK_BYTES) {
    hashChunk(hash, offset, data.subarray(offset, offset + CHUNK_BYTES));
  }
  return hash.digest("hex");
}

const startHash = (type: number, size: number): Hash =>
  createHash("sha256").update(`${type} ${size}\n`);

/**
 * Adds a chunk of a file to its checksum, unless the chunk only has zeros. Holes therefore needn't
 * be read, and a copy that fills them has the same checksum.
 */
function hashChunk(hash: Hash, offset: number, data: Buffer): void {
  if (!data.equals(ZEROS.subarray(0, data.length))) hash.update(`${offset}\n`).update(data);
}

function hashData(hash: Hash, file: Buffer): void {
  const fd = openSync(file, "r");
  try {
    for (
      let offset = seekData(fd, 0);
      offset !== undefined;
      offset = seekData(fd, offset + CHUNK_BYTES)
    ) {
      offset -= offset % CHUNK_BYTES;
      hashChunk(hash, offset, chunk.subarray(0, readSync(fd, chunk, 0, CHUNK_BYTES, offset)));
    }
  } finally {
    closeSync(fd);
  }
}

function* walk(root: string, directory = ""): Generator<string, undefined> {
  for (const name of readNames(join(root, directory)).sort()) {
    const path = join(directory, name);
    if (UNLISTED.includes(path)) continue;

    yield path;
    if (lstatSync(encodePath(join(root, path))).isDirectory()) yield* walk(root, path);
  }
}

const isWalkedBefore = (a: string, b: string): boolean =>
  a.replaceAll("/", "\0") < b.replaceAll("/", "\0");

const formatLine = (path: string, checksum: string): string =>
  // JSON allows these two line separators in a string, but readline splits at them.
  JSON.stringify([path, checksum]).replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029");

function parsePath(line: string): string | undefined {
  try {
    const fields: unknown = JSON.parse(line);
    return Array.isArray(fields) && typeof fields[0] === "string" ? fields[0] : undefined;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return undefined;
  }
}
