import {
  close,
  createReadStream,
  createWriteStream,
  existsSync,
  fstatSync,
  ftruncate,
  mkdirSync,
  openSync,
  write,
} from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGzip } from "node:zlib";
import { type Clock, hasErrorCode, type Logger, silentLogger } from "@flotilla/base";

export interface LogFileOptions {
  /** Path of the file, or "-" for standard output. */
  path: string;
  /** Size at which the file is rotated. 0 disables rotation. */
  maxSizeBytes: number;
  /** Number of rotated files to keep. 0 keeps all. */
  maxBackups: number;
  /** Age at which rotated files are deleted. 0 keeps them forever. */
  maxAgeMs: number;
  /** Whether rotated files are compressed. */
  compress: boolean;
}

interface PendingWrite {
  bytes: Buffer;
  resolve(): void;
  reject(error: Error): void;
}

/** Pending lines are written together up to this size. */
const MAX_BATCH_BYTES = 1024 * 1024;
const BACKUP_TIME = /-(\d{4}-\d{2}-\d{2}T\d{2}-\d{2}-\d{2}\.\d{3})$/;
const STDOUT = 1;
const writeFully = promisify(write);
const closeFile = promisify(close);
const truncateFile = promisify(ftruncate);

/**
 * A self-rotating log file: when name.ext is full, it is renamed to name-TIME.ext, as by upstream's
 * lumberjack. If the disk is full, lines are dropped, but the process keeps running.
 * 1. Lines are written in the order of the calls to `write`. Failed writes are reported to their
 *    callers, and leave no partial line.
 * 2. `fd` is open for appending at `path`; `sizeBytes` is its length.
 */
export class LogFile {
  private readonly clock: Clock;
  private readonly options: LogFileOptions;
  private readonly log: Logger;
  private readonly waiting: PendingWrite[] = [];
  private writing: Promise<void> | undefined;
  private fd: number;
  private sizeBytes: number;

  /**
   * Opens the log file.
   * @throws Error if the file can't be opened for writing.
   */
  constructor(clock: Clock, options: LogFileOptions, log: Logger = silentLogger) {
    this.clock = clock;
    this.options = options;
    this.log = log;
    const { path } = options;
    if (path !== "-") mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    this.fd = path === "-" ? STDOUT : openSync(path, "a", 0o600);
    this.sizeBytes = path === "-" ? 0 : fstatSync(this.fd).size;
  }

  /**
   * Resolves when the lines have been handed to the operating system.
   * @throws Error if that fails.
   */
  write(lines: string): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ bytes: Buffer.from(lines), resolve, reject });
      this.writing ??= this.writeAll();
    });
  }

  async close(): Promise<void> {
    await this.writing;
    if (this.options.path !== "-") await closeFile(this.fd);
  }

  private async writeAll(): Promise<void> {
    // Yield, so that lines from the same event loop tick are written together.
    await undefined;
    while (this.waiting.length > 0) {
      const batch = this.takeBatch();
      try {
        await this.append(Buffer.concat(batch.map(({ bytes }) => bytes)));
        for (const { resolve } of batch) resolve();
      } catch (error) {
        for (const { reject } of batch) reject(error as Error);
      }
    }
    this.writing = undefined;
  }

  /** Takes as many waiting lines as fit into one write and into the file, but at least one. */
  private takeBatch(): PendingWrite[] {
    const { maxSizeBytes } = this.options;
    const availableBytes =
      maxSizeBytes > 0
        ? Math.max(0, maxSizeBytes - this.sizeBytes) || maxSizeBytes
        : MAX_BATCH_BYTES;
    let size = 0;
    let count = 0;
    for (const { bytes } of this.waiting) {
      size += bytes.length;
      if (count > 0 && size > Math.min(availableBytes, MAX_BATCH_BYTES)) break;
      count++;
    }
    return this.waiting.splice(0, count);
  }

  private async append(bytes: Buffer): Promise<void> {
    const { maxSizeBytes } = this.options;
    if (maxSizeBytes > 0 && this.sizeBytes > 0 && this.sizeBytes + bytes.length > maxSizeBytes) {
      await this.rotate();
    }
    try {
      for (let offset = 0; offset < bytes.length;) {
        offset += (await writeFully(this.fd, bytes, offset, bytes.length - offset, null))
          .bytesWritten;
      }
    } catch (error) {
      // A full disk may have caused a partial write. Devices and pipes can't be truncated.
      await truncateFile(this.fd, this.sizeBytes).catch((cause) => {
        if (!hasErrorCode(cause, "EINVAL")) {
          this.log.warn("failed to remove a partial line from the audit log", { error: cause });
        }
      });
      throw error;
    }
    this.sizeBytes += bytes.length;
  }

  private async rotate(): Promise<void> {
    const { path, compress } = this.options;
    if (path === "-") return;
    const backup = this.backupName();
    await rename(path, backup);
    const full = this.fd;
    this.fd = openSync(path, "a", 0o600);
    this.sizeBytes = 0;
    await closeFile(full);
    // The lines have been written already, so errors are only logged. The file stays uncompressed,
    // or the next rotation deletes old files.
    if (compress) {
      await compressFile(backup).catch((error) =>
        this.log.warn("failed to compress an audit log", { path: backup, error }),
      );
    }
    await this.prune().catch((error) =>
      this.log.warn("failed to delete old audit logs", { error }),
    );
  }

  /**
   * Returns a name with a time that no other backup has, so that two rotations in one millisecond
   * don't overwrite each other.
   */
  private backupName(): string {
    const { path } = this.options;
    const extension = extname(path);
    const stem = path.slice(0, path.length - extension.length);
    for (let atMs = this.clock.now(); ; atMs++) {
      const name = `${stem}-${new Date(atMs).toISOString().replaceAll(":", "-").slice(0, -1)}${extension}`;
      if (!existsSync(name) && !existsSync(`${name}.gz`)) return name;
    }
  }

  private async prune(): Promise<void> {
    const { path, maxBackups, maxAgeMs } = this.options;
    const extension = extname(path);
    const stem = basename(path, extension);
    const backups = (await readdir(dirname(path)))
      .map((name) => {
        const plain = name.endsWith(".gz") ? name.slice(0, -3) : name;
        const [, time] = BACKUP_TIME.exec(basename(plain, extension)) ?? [];
        return time && plain === `${stem}-${time}${extension}` ? { name, time } : undefined;
      })
      .filter((backup) => backup !== undefined);
    const newestFirst = backups.sort((a, b) => (a.time < b.time ? 1 : -1));
    for (const [index, { name, time }] of newestFirst.entries()) {
      const writtenMs = Date.parse(
        `${time.slice(0, 10)}T${time.slice(11).replace(/^(\d\d)-(\d\d)-/, "$1:$2:")}Z`,
      );
      const tooMany = maxBackups > 0 && index >= maxBackups;
      const tooOld = maxAgeMs > 0 && this.clock.now() - writtenMs > maxAgeMs;
      if (tooMany || tooOld) await rm(join(dirname(path), name), { force: true });
    }
  }
}

async function compressFile(path: string): Promise<void> {
  await pipeline(
    createReadStream(path),
    createGzip(),
    createWriteStream(`${path}.gz`, { mode: 0o600 }),
  );
  await rm(path);
}
