import { close, createReadStream, createWriteStream, existsSync, fstatSync, ftruncate, mkdirSync, openSync, write } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { type Clock, hasErrorCode, type Logger, silentLogger } from "@flotilla/base";

export interface LogFileOptions {
  /** Path of the file, or "-" for standard output. */
  path: string;
  /** Size at which the file is rotated. 0 disables rotation. */
  maxSize_bytes: number;
  /** Number of rotated files to keep. 0 keeps all. */
  maxBackups: number;
  /** Age at which rotated files are deleted. 0 keeps them forever. */
  maxAge_ms: number;
  /** Whether rotated files are compressed. */
  compress: boolean;
}

interface PendingWrite {
  bytes: Buffer;
  resolve(): void;
  reject(error: Error): void;
}

/** Pending lines are written together up to this size. */
const BATCH_BYTES_MAX = 1024 * 1024;
const BACKUP_TIME = /-(\d{4}-\d{2}-\d{2}T\d{2}-\d{2}-\d{2}\.\d{3})$/;
const STDOUT = 1;
const writeFully = promisify(write);
const closeFile = promisify(close);
const truncateFile = promisify(ftruncate);

/**
 * A self-rotating log file: when name.ext is full, it is renamed to name-TIME.ext, as by upstream's lumberjack. If the disk is full, lines
 * are dropped, but the process keeps running.
 * 1. Lines are written in the order of the calls to `write`. Failed writes are reported to their callers, and leave no partial line.
 * 2. `fd` is open for appending at `path`; `size_bytes` is its length.
 */
export class LogFile {
  private readonly clock: Clock;
  private readonly options: LogFileOptions;
  private readonly log: Logger;
  private readonly waiting: PendingWrite[] = [];
  private writing: Promise<void> | undefined;
  private fd: number;
  private size_bytes: number;

  /** @throws Error if the file can't be opened for writing. */
  constructor(clock: Clock, options: LogFileOptions, log: Logger = silentLogger) {
    this.clock = clock;
    this.options = options;
    this.log = log;
    const { path } = options;
    if (path !== "-") mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    this.fd = path === "-" ? STDOUT : openSync(path, "a", 0o600);
    this.size_bytes = path === "-" ? 0 : fstatSync(this.fd).size;
  }

  /** Resolves when the lines have been handed to the operating system. @throws Error if that fails. */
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
    const { maxSize_bytes } = this.options;
    const available_bytes = maxSize_bytes > 0 ? Math.max(0, maxSize_bytes - this.size_bytes) || maxSize_bytes : BATCH_BYTES_MAX;
    let size = 0;
    let count = 0;
    for (const { bytes } of this.waiting) {
      size += bytes.length;
      if (count > 0 && size > Math.min(available_bytes, BATCH_BYTES_MAX)) break;
      count++;
    }
    return this.waiting.splice(0, count);
  }

  private async append(bytes: Buffer): Promise<void> {
    const { maxSize_bytes } = this.options;
    if (maxSize_bytes > 0 && this.size_bytes > 0 && this.size_bytes + bytes.length > maxSize_bytes) await this.rotate();
    try {
      for (let offset = 0; offset < bytes.length; ) {
        offset += (await writeFully(this.fd, bytes, offset, bytes.length - offset, null)).bytesWritten;
      }
    } catch (error) {
      // A full disk may have caused a partial write. Devices and pipes can't be truncated.
      await truncateFile(this.fd, this.size_bytes).catch((cause) => {
        if (!hasErrorCode(cause, "EINVAL")) this.log.warn("failed to remove a partial line from the audit log", { error: cause });
      });
      throw error;
    }
    this.size_bytes += bytes.length;
  }

  private async rotate(): Promise<void> {
    const { path, compress } = this.options;
    if (path === "-") return;
    const backup = this.backupName();
    await rename(path, backup);
    const full = this.fd;
    this.fd = openSync(path, "a", 0o600);
    this.size_bytes = 0;
    await closeFile(full);
    // The lines have been written already, so errors are only logged. The file stays uncompressed, or the next rotation deletes
    // old files.
    if (compress) await compressed(backup).catch((error) => this.log.warn("failed to compress an audit log", { path: backup, error }));
    await this.prune().catch((error) => this.log.warn("failed to delete old audit logs", { error }));
  }

  /** Returns a name with a time that no other backup has, so that two rotations in one millisecond don't overwrite each other. */
  private backupName(): string {
    const { path } = this.options;
    const extension = extname(path);
    const stem = path.slice(0, path.length - extension.length);
    for (let at_ms = this.clock.now(); ; at_ms++) {
      const name = `${stem}-${new Date(at_ms).toISOString().replaceAll(":", "-").slice(0, -1)}${extension}`;
      if (!existsSync(name) && !existsSync(`${name}.gz`)) return name;
    }
  }

  private async prune(): Promise<void> {
    const { path, maxBackups, maxAge_ms } = this.options;
    const extension = extname(path);
    const stem = basename(path, extension);
    const backups = (await readdir(dirname(path))).flatMap((name) => {
      const plain = name.endsWith(".gz") ? name.slice(0, -3) : name;
      const [, time] = BACKUP_TIME.exec(basename(plain, extension)) ?? [];
      return time && plain === `${stem}-${time}${extension}` ? [{ name, time }] : [];
    });
    const newestFirst = backups.sort((a, b) => (a.time < b.time ? 1 : -1));
    for (const [index, { name, time }] of newestFirst.entries()) {
      const written_ms = Date.parse(`${time.slice(0, 10)}T${time.slice(11).replace(/^(\d\d)-(\d\d)-/, "$1:$2:")}Z`);
      const tooMany = maxBackups > 0 && index >= maxBackups;
      const tooOld = maxAge_ms > 0 && this.clock.now() - written_ms > maxAge_ms;
      if (tooMany || tooOld) await rm(join(dirname(path), name), { force: true });
    }
  }
}

async function compressed(path: string): Promise<void> {
  const { createGzip } = await import("node:zlib");
  await pipeline(createReadStream(path), createGzip(), createWriteStream(`${path}.gz`, { mode: 0o600 }));
  await rm(path);
}
