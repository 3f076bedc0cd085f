import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";

const MAX_READ_BYTES = 1024 * 1024;

/** Follows a log file, also across rotation. */
export class Tail {
  private readonly path: string;
  private fd: number | undefined;
  private at = 0;
  private rest = "";

  /** @param fromStart whether to include the existing lines */
  constructor(path: string, { fromStart }: { fromStart: boolean }) {
    this.path = path;
    this.open();
    if (this.fd !== undefined && !fromStart) this.at = fstatSync(this.fd).size;
  }

  /** Returns complete lines that are new. */
  read(): string[] {
    if (this.fd === undefined) this.open();
    if (this.fd === undefined) return [];
    const { size, ino } = fstatSync(this.fd);
    if (size < this.at) {
      // The writer truncated a partial line left by a full disk.
      this.at = size;
      this.rest = "";
    }
    const length = Math.min(size - this.at, MAX_READ_BYTES);
    if (length <= 0) {
      if (readInode(this.path) !== ino) this.close();
      return [];
    }
    const bytes = Buffer.alloc(length);
    this.at += readSync(this.fd, bytes, 0, length, this.at);
    const lines = (this.rest + bytes.toString("latin1")).split("\n");
    this.rest = lines.pop()!;
    // A read may end inside a multibyte character, so only complete lines are decoded.
    return lines.map((line) => Buffer.from(line, "latin1").toString("utf8"));
  }

  close(): void {
    if (this.fd !== undefined) closeSync(this.fd);
    this.fd = undefined;
    this.at = 0;
    this.rest = "";
  }

  private open(): void {
    try {
      this.fd = openSync(this.path, "r");
    } catch {
      // Usually the file doesn't exist yet. The next read retries in any case.
    }
  }
}

function readInode(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.ino;
}
