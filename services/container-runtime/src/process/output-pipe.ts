import { closeSync, constants, existsSync, openSync, readSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import type { Clock, Timer } from "@flotilla/base";

/** All pipes share this buffer, because each chunk is written to its file synchronously. */
const BUFFER = Buffer.allocUnsafeSlow(64 * 1024);
/**
 * The delay between reads of a pipe. A container may write continuously. This delay lets the pipe
 * fill up, so that it is drained in few large reads.
 */
const WAIT_MS = 5;
/**
 * The maximum number of chunks in the final drain. A pipe holds at most a megabyte, unless a
 * process of the container is still writing.
 */
const MAX_CHUNKS = 16;

/** Returns the path of the pipe whose contents are moved to the file `path`. */
export const getPipePath = (path: string): string => `${path}.pipe`;

/**
 * Copies a container's output from a pipe to a regular file, which `LogPump` and `kubectl attach`
 * read. Invariants:
 * 1. The file has the bytes in the order in which the container wrote them.
 * 2. The container also holds the pipe open for reading. If the runtime exits, the container keeps
 *    running, and blocks once the pipe is full. The next runtime instance resumes reading.
 */
export class OutputPipe {
  private readonly fd: number;
  private readonly file: number;
  private readonly stream: Socket;
  private readonly beforeAppend: () => void;
  private timer: Timer | undefined;

  /**
   * Opens the pipe and the output file, and starts copying.
   * @param path the file; the pipe next to it exists already
   * @param beforeAppend is called before each chunk is written to the file
   */
  constructor(path: string, clock: Clock, beforeAppend: () => void) {
    this.beforeAppend = beforeAppend;
    this.fd = openSync(getPipePath(path), constants.O_RDONLY | constants.O_NONBLOCK);
    this.file = openSync(path, "a", 0o640);
    const callback = (size: number): boolean => {
      this.append(BUFFER.subarray(0, size));
      this.timer = clock.setTimeout(() => this.stream.resume(), WAIT_MS);
      // pauses reading. New output stays in the pipe, where it survives a crash of this process
      return false;
    };
    this.stream = new Socket({
      fd: this.fd,
      readable: true,
      writable: false,
      onread: { buffer: BUFFER, callback },
    });
    this.stream.on("error", () => {}); // the next read reports the same error
  }

  /** Moves everything that the container has written so far, and closes the pipe. */
  finish(): void {
    this.timer?.cancel();
    if (!this.stream.destroyed) this.drain();
    this.stream.destroy();
    closeSync(this.file);
  }

  private drain(): void {
    try {
      for (let chunks = 0; chunks < MAX_CHUNKS; chunks++) {
        const size = readSync(this.fd, BUFFER);
        if (size === 0) return;
        this.append(BUFFER.subarray(0, size));
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    }
  }

  /**
   * Appends output to the file. If the disk is full, output is dropped, as in Docker. Otherwise the
   * container would block until space is freed.
   */
  private append(chunk: Buffer): void {
    this.beforeAppend();
    try {
      for (let at = 0; at < chunk.length;) at += writeSync(this.file, chunk, at);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    }
  }
}

/**
 * Follows the pipes of a container. The containers of the cluster's own components have no pipes.
 * @param beforeSwitch is called when output arrives on the other stream than the last time, before
 *   it is written. The two files don't record in which order their contents arrived.
 */
export function followPipes(
  directory: string,
  clock: Clock,
  beforeSwitch: () => void,
): OutputPipe[] {
  let lastPath: string | undefined;
  const follow = (path: string) =>
    new OutputPipe(path, clock, () => {
      if (lastPath !== undefined && lastPath !== path) beforeSwitch();
      lastPath = path;
    });

  return ["stdout", "stderr"]
    .map((name) => `${directory}/${name}`)
    .filter((path) => existsSync(getPipePath(path)))
    .map(follow);
}
