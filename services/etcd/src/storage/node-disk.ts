import {
  closeSync,
  constants,
  fdatasync,
  fsync,
  ftruncate,
  mkdirSync,
  open,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writev,
} from "node:fs";
import { platform } from "node:os";
import { dirname } from "node:path";
import { promisify } from "node:util";
import type { Disk, DiskFile } from "./disk.ts";

const openFile = promisify(open);
const truncate = promisify(ftruncate);
const syncAll = promisify(fsync);
const syncData = promisify(fdatasync);
const writeAt = promisify(writev);

/**
 * On Linux, a write to a file that was opened with O_DSYNC is as safe as a write followed by fdatasync, see open(2). Node then waits for
 * its thread pool once instead of twice. On macOS such a write may stay in the disk's own cache.
 */
const hasSyncingWrites = () => platform() === "linux";

/**
 * A synced write that makes a file longer also has to wait for the file system's own records, which takes as long as the data. So a small
 * write at the end is followed by these zeros, and the next writes overwrite them. PostgreSQL fills its log with zeros for the same reason.
 */
const ZEROS = Buffer.alloc(256 << 10);
/** For larger writes, writing every byte twice would cost more than it saves. */
const SMALL_BYTES_MAX = 64 << 10;

export function nodeDisk(): Disk {
  return {
    mkdir: (path) => void mkdirSync(path, { recursive: true, mode: 0o700 }),
    list(path) {
      try {
        return readdirSync(path).sort();
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
        throw error;
      }
    },
    read: (path) => readFileSync(path),
    async open(path, keep_bytes) {
      const fd = await openFile(path, keep_bytes === 0 ? "w" : "r+", 0o600);
      await truncate(fd, keep_bytes);
      await syncDirectory(dirname(path));
      const syncing = hasSyncingWrites() ? await openFile(path, constants.O_WRONLY | constants.O_DSYNC) : undefined;
      return nodeFile(fd, syncing, keep_bytes);
    },
    async rename(from, to) {
      renameSync(from, to);
      await syncDirectory(dirname(to));
    },
    remove: (path) => rmSync(path, { force: true, recursive: true }),
  };
}

/**
 * After a file has been closed, the next one that is opened gets its number. So every use of the number must end before, because it
 * would damage the other file.
 * @param syncing the same file, opened with O_DSYNC
 */
function nodeFile(fd: number, syncing: number | undefined, from_bytes: number): DiskFile {
  let position = from_bytes;
  /** The file has zeros from `position` up to here. */
  let length = from_bytes;
  let closed = false;
  const running = new Set<Promise<void>>();
  const use = (work: () => Promise<void>): Promise<void> => {
    if (closed) return Promise.reject(new Error("EBADF: the file has been closed"));
    const result = work();
    running.add(result);
    const done = () => void running.delete(result);
    result.then(done, done);
    return result;
  };
  /** It is no error if the disk has no room for all of the `padding`. */
  const append = async (to: number, data: Buffer, padding: Buffer[] = []) => {
    for (let rest = data; rest.length > 0; ) {
      const { bytesWritten } = await writeAt(to, [rest, ...padding], position);
      length = Math.max(length, position + bytesWritten);
      position += Math.min(bytesWritten, rest.length);
      rest = rest.subarray(bytesWritten);
    }
  };
  const paddingOf = (data: Buffer) => (data.length <= SMALL_BYTES_MAX && position + data.length > length ? [ZEROS] : []);
  return {
    append: (data) => use(() => append(fd, data)),
    appendSynced: syncing === undefined ? undefined : (data) => use(() => append(syncing, data, paddingOf(data))),
    sync: () => use(() => syncData(fd)),
    async close() {
      if (closed) return;
      closed = true;
      await Promise.allSettled(running);
      try {
        if (length > position) await truncate(fd, position).then(() => syncAll(fd));
      } finally {
        closeSync(fd);
        if (syncing !== undefined) closeSync(syncing);
      }
    },
  };
}

/** A new or renamed file is durable only after its folder has been synced. */
async function syncDirectory(path: string): Promise<void> {
  const fd = openSync(path, "r");
  try {
    await syncAll(fd);
  } finally {
    closeSync(fd);
  }
}
