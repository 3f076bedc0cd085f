import { closeSync, constants, openSync, readSync, rmSync } from "node:fs";

const CHUNK_BYTES = 4096;

/** A named pipe that a container writes to while it runs. The kernel closes the write end when the container exits. */
export class Pipe {
  private readonly path: string;
  private readonly fd: number;

  constructor(path: string) {
    this.path = path;
    this.fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  }

  /** Returns what was written since the last call, or undefined if there is no writer. */
  read(): string | undefined {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    try {
      const size = readSync(this.fd, chunk);
      return size === 0 ? undefined : chunk.toString("latin1", 0, size);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return "";
      throw error;
    }
  }

  close(): void {
    closeSync(this.fd);
  }

  /** Signals to the container that the shutdown is complete. */
  remove(): void {
    rmSync(this.path, { force: true });
  }
}
