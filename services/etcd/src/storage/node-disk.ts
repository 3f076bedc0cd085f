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
  write,
} from "node:fs";
import { readFile } from "node:fs/promises";
import { platform } from "node:os";
import { dirname } from "node:path";
import { promisify } from "node:util";
import type { Disk, DiskFile } from "./disk.ts";

const openFile = promisify(open);
const truncate = promisify(ftruncate);
const syncAll = promisify(fsync);
const syncData = promisify(fdatasync);

/**
 * Returns whether O_DSYNC can replace fdatasync. On Linux, a write to a file that was opened with
 * O_DSYNC is as safe as a write followed by fdatasync, see open(2). Node then waits for its thread
 * pool once instead of twice. On macOS such a write may stay in the disk's own cache.
 */
const hasSyncingWrites = () => platform() === "linux";

/**
 * Returns a Disk that uses the real file system.
 * @param options `syncs: false` leaves it to the kernel when data reaches the disk
 *   (--unsafe-no-fsync)
 */
export function nodeDisk({ syncs = true } = {}): Disk {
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
    readInBackground: (path) => readFile(path),
    async open(path, keepBytes) {
      const fd = await openFile(path, keepBytes === 0 ? "w" : "r+", 0o600);
      await truncate(fd, keepBytes);
      if (!syncs) return { ...nodeFile(fd, undefined, keepBytes), sync: async () => {} };
      await syncDirectory(dirname(path));
      const syncing = hasSyncingWrites()
        ? await openFile(path, constants.O_WRONLY | constants.O_DSYNC)
        : undefined;
      return nodeFile(fd, syncing, keepBytes);
    },
    async rename(from, to) {
      renameSync(from, to);
      if (syncs) await syncDirectory(dirname(to));
    },
    remove: (path) => rmSync(path, { force: true }),
  };
}

/**
 * Wraps a file descriptor as a DiskFile. File descriptors are reused after close. So every
 * in-flight operation must complete first, or it would corrupt another file.
 * @param syncing the same file, opened with O_DSYNC
 */
function nodeFile(fd: number, syncing: number | undefined, fromBytes: number): DiskFile {
  let position = fromBytes;
  let hasZeros = false;
  let closed = false;
  const running = new Set<Promise<void>>();

  const use = (operation: () => Promise<void>): Promise<void> => {
    if (closed) return Promise.reject(new Error("EBADF: the file has been closed"));
    const result = operation();
    running.add(result);
    const done = () => void running.delete(result);
    result.then(done, done);
    return result;
  };

  const append = (to: number, data: Buffer, zerosBytes = 0) =>
    new Promise<void>((resolve, reject) => {
      const padded = zerosBytes > 0 ? Buffer.concat([data], data.length + zerosBytes) : data;
      hasZeros ||= zerosBytes > 0;
      const next = (offset: number) => {
        write(to, padded, offset, padded.length - offset, position, (error, written) => {
          if (error) return reject(error);
          position += Math.min(written, data.length - offset);
          if (offset + written < data.length) {
            next(offset + written);
          } else {
            resolve();
          }
        });
      };
      next(0);
    });

  return {
    append: (data, zerosBytes) => use(() => append(fd, data, zerosBytes)),
    appendSynced:
      syncing === undefined
        ? undefined
        : (data, zerosBytes) => use(() => append(syncing, data, zerosBytes)),
    sync: () => use(() => syncData(fd)),
    async close() {
      if (closed) return;
      closed = true;
      await Promise.allSettled(running);
      // The padding is harmless, so a failure to truncate it is ignored.
      if (hasZeros) await truncate(fd, position).catch(() => {});
      closeSync(fd);
      if (syncing !== undefined) closeSync(syncing);
    },
  };
}

/**
 * Syncs a directory. A new or renamed file is durable only after its directory has been fsynced.
 */
async function syncDirectory(path: string): Promise<void> {
  const fd = openSync(path, "r");
  try {
    await syncAll(fd);
  } finally {
    closeSync(fd);
  }
}
