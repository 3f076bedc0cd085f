import { afterLast, type Clock } from "@flotilla/base";
import type { LogFile, LogSource } from "@flotilla/kubelet/core";
import type { Output } from "@flotilla/shell";

/** The size at which a log is rotated. In a real cluster, it is 10 MiB. */
const MAX_BYTES = 512 * 1024;

/** An append-only file. */
class Text implements LogFile {
  private bytes = Buffer.alloc(1024);
  length = 0;

  add(text: string): void {
    const more = Buffer.from(text);
    if (this.length + more.length > this.bytes.length) {
      const larger = Buffer.alloc(2 * (this.length + more.length));
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
    this.bytes.set(more, this.length);
    this.length += more.length;
  }

  get text(): string {
    return this.bytes.toString("utf8", 0, this.length);
  }

  async read({
    buffer,
    position,
  }: {
    buffer: Buffer;
    position: number;
  }): Promise<{ bytesRead: number; buffer: Buffer }> {
    const found = this.bytes.subarray(position, Math.min(this.length, position + buffer.length));
    buffer.set(found);
    return { bytesRead: found.length, buffer };
  }

  async stat(): Promise<{ size: number }> {
    return { size: this.length };
  }

  async close(): Promise<void> {}
}

interface Listener {
  write(stream: "stdout" | "stderr", text: string): void;
  ended(): void;
}

/** The log of one container, in the CRI log format. The kubelet reads it like a real one. */
export class ContainerLog implements LogSource {
  private file = new Text();
  private readonly clock: Clock;
  /** The incomplete last line of each stream. */
  private readonly partial = { stdout: "", stderr: "" };
  private readonly readers = new Set<() => void>();
  private readonly listeners = new Set<Listener>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Subscribes to all further output. Returns a function that unsubscribes. */
  listen(listener: Listener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  output(stream: "stdout" | "stderr"): Output {
    return {
      write: (text) => {
        for (const listener of this.listeners) listener.write(stream, text);
        const buffered = this.partial[stream] + text;
        this.partial[stream] = afterLast(buffered, "\n");
        for (const line of buffered.split("\n").slice(0, -1)) this.add(stream, "F", line);
      },
    };
  }

  /** Flushes incomplete lines and notifies the listeners that the log is closed. */
  end(): void {
    for (const stream of ["stdout", "stderr"] as const) {
      if (this.partial[stream] !== "") this.add(stream, "P", this.partial[stream]);
    }
    this.partial.stdout = this.partial.stderr = "";
    this.notifyReaders();
    for (const listener of this.listeners) listener.ended();
  }

  /** Returns the contents of the current log file. */
  get text(): string {
    return this.file.text;
  }

  async open(): Promise<LogFile> {
    return this.file;
  }

  changed(file: LogFile, position: number, signal: AbortSignal): Promise<void> {
    if (file !== this.file || this.file.length > position || signal.aborted) {
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      const done = () => {
        this.readers.delete(done);
        resolve();
      };
      this.readers.add(done);
      signal.addEventListener("abort", done, { once: true });
    });
  }

  async replaced(file: LogFile): Promise<LogFile | undefined> {
    return file === this.file ? undefined : this.file;
  }

  private add(stream: string, tag: string, line: string): void {
    if (this.file.length > MAX_BYTES) this.file = new Text();
    const time = new Date(this.clock.now()).toISOString().replace("Z", "000000Z");
    this.file.add(`${time} ${stream} ${tag} ${line}\n`);
    this.notifyReaders();
  }

  private notifyReaders(): void {
    for (const done of [...this.readers]) done();
  }
}
