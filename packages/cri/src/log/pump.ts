import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";
import { assert, type Clock } from "@flotilla/base";
import { replaceVolatileFile } from "@flotilla/process";
import { MAX_LINE_BYTES, toCriLines } from "./cri-format.ts";

const CHUNK_BYTES = 256 * 1024;
/**
 * The maximum number of chunks per call. A container may write as fast as its output is copied, so
 * an unbounded call could block the event loop forever. The next call copies the rest.
 */
const MAX_CHUNKS = 16;
/**
 * The most output that is still copied if the pump has fallen behind; older output is skipped. This
 * happens if a container writes without a pause. A kubelet keeps 10 MiB in a log's newest file, so
 * the rest would soon be rotated away anyway.
 */
const MAX_BACKLOG_BYTES = 8 << 20;
/**
 * Disk space of copied output is freed in steps of this size. Until then the output is on the disk
 * twice.
 */
const MAX_COPIED_BYTES = 8 << 20;
const STREAMS = [
  [0, "stdout"],
  [1, "stderr"],
] as const;

/**
 * Frees the disk space of a raw file's first bytes. The file keeps its length, because the
 * container goes on writing at its end. Never rejects.
 */
export type Release = (path: string, bytes: number) => Promise<void>;

/**
 * Tails a container's raw output files and writes the CRI log.
 *
 * The container appends to the raw files itself, so no output is lost while the runtime is down.
 * The pump owns the log and the offsets file. Invariants:
 * 1. Every raw byte below the offset is in the log, or was skipped because it was too old.
 * 2. The offsets are saved after the log is written. A crash in between repeats lines, but loses
 *    none.
 * 3. Only disk space below the saved offsets is freed.
 */
export class LogPump {
  private readonly rawDir: string;
  private readonly logPath: string;
  private readonly clock: Clock;
  private readonly raw: (number | undefined)[] = [undefined, undefined];
  private offsets: [number, number] = [0, 0];
  private log: number | undefined;
  private readonly buffer: Buffer;
  private readonly release: Release;
  private readonly released: [number, number] = [0, 0];
  private releasing = false;

  constructor(
    rawDir: string,
    logPath: string,
    clock: Clock,
    release: Release,
    buffer = Buffer.allocUnsafe(CHUNK_BYTES),
  ) {
    this.release = release;
    this.rawDir = rawDir;
    this.logPath = logPath;
    this.clock = clock;
    assert(buffer.length > MAX_LINE_BYTES, "the buffer holds at least one part of a line");
    this.buffer = buffer;
    try {
      this.offsets = JSON.parse(readFileSync(`${rawDir}/offsets`, "utf8"));
    } catch {
      // Nothing has been copied yet. If the file is only unreadable, repeating lines is better than
      // losing the log.
    }
  }

  /**
   * Copies new output to the log, creating it if needed. Returns whether there was new output.
   * @param final whether the container has exited, so that an unterminated last line is flushed too
   */
  pump(final = false): boolean {
    let moved = false;
    this.openLog();
    for (const [index, stream] of STREAMS) {
      const fd = this.open(index, stream);
      const end = fd === undefined ? 0 : fstatSync(fd).size;
      if (fd !== undefined && end - this.offsets[index] > MAX_BACKLOG_BYTES) {
        this.skipTo(index, fd, end - MAX_BACKLOG_BYTES);
      }
      for (let chunks = 0; this.offsets[index] < end && (final || chunks < MAX_CHUNKS); chunks++) {
        if (!this.pumpOnce(index, stream, final)) break;
        moved = true;
      }
    }
    if (moved) {
      this.saveOffsets();
      void this.releaseCopied();
    }
    return moved;
  }

  private async releaseCopied(): Promise<void> {
    if (this.releasing) return;
    this.releasing = true;
    for (const [index, stream] of STREAMS) {
      const copied = this.offsets[index];
      if (copied - this.released[index] < MAX_COPIED_BYTES) continue;
      this.released[index] = copied;
      await this.release(`${this.rawDir}/${stream}`, copied);
    }
    this.releasing = false;
  }

  /**
   * Skips old output: the next byte to copy is the start of the first whole line after `position`.
   */
  private skipTo(index: 0 | 1, fd: number, position: number): void {
    const size = readSync(fd, this.buffer, 0, this.buffer.length, position);
    this.offsets[index] = position + this.buffer.subarray(0, size).indexOf("\n") + 1;
  }

  private pumpOnce(index: 0 | 1, stream: "stdout" | "stderr", final: boolean): boolean {
    const fd = this.open(index, stream);
    if (fd === undefined) return false;
    const offset = this.offsets[index];
    if (fstatSync(fd).size <= offset) return false;
    const size = readSync(fd, this.buffer, 0, this.buffer.length, offset);
    const { text, consumed } = toCriLines(
      this.buffer.subarray(0, size),
      stream,
      this.clock.now(),
      final && size < this.buffer.length,
    );
    if (consumed === 0) return false;
    this.append(text);
    this.offsets[index] = offset + consumed;
    return true;
  }

  /**
   * Appends all or nothing. A partial write on a full disk is truncated away, and the text is
   * retried later.
   */
  private append(text: Buffer): void {
    const log = this.openLog();
    const beforeBytes = fstatSync(log).size;
    try {
      for (let at = 0; at < text.length;) at += writeSync(log, text, at);
    } catch (error) {
      ftruncateSync(log, beforeBytes);
      throw error;
    }
  }

  private open(index: 0 | 1, stream: string): number | undefined {
    if (this.raw[index] === undefined && existsSync(`${this.rawDir}/${stream}`)) {
      this.raw[index] = openSync(`${this.rawDir}/${stream}`, "r");
    }
    return this.raw[index];
  }

  private openLog(): number {
    if (this.log === undefined) {
      mkdirSync(dirname(this.logPath), { recursive: true });
      this.log = openSync(this.logPath, "a", 0o640);
    }
    return this.log;
  }

  /**
   * Opens a new log file. The kubelet calls this after it has renamed the old one (log rotation).
   */
  reopen(): void {
    if (this.log !== undefined) closeSync(this.log);
    this.log = undefined;
    this.openLog();
  }

  private saveOffsets(): void {
    replaceVolatileFile(`${this.rawDir}/offsets`, JSON.stringify(this.offsets));
  }

  close(): void {
    for (const fd of [...this.raw, this.log]) if (fd !== undefined) closeSync(fd);
    this.raw.fill(undefined);
    this.log = undefined;
  }
}
