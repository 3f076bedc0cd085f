import type { Clock } from "@flotilla/base";
import { endsLine, type LogStreamName, parseLogLine } from "./log-format.ts";

export interface LogOptions {
  follow: boolean;
  timestamps: boolean;
  /** Lines from before this time are omitted (milliseconds since the epoch). */
  sinceMs?: number;
  tailLines?: number;
  limitBytes?: number;
  /** Only lines of this stream are returned. */
  stream?: LogStreamName;
}

export interface LogDeps {
  clock: Clock;
  /** Resolves to false once the container has exited and can't write anymore. */
  running(): Promise<boolean>;
  /** Called once the log is open, so that the HTTP response can start. */
  start?(): void;
  /** Resolves when the reader can accept more data (backpressure). */
  write(data: Buffer): Promise<void>;
}

const CHUNK_BYTES = 64 * 1024;
const MAX_LINE_BYTES = 1024 * 1024;
const NEWLINE = 0x0a;

/** The subset of node:fs's FileHandle that is needed here. */
export interface LogFile {
  read(options: {
    buffer: Buffer;
    position: number;
  }): Promise<{ bytesRead: number; buffer: Buffer }>;
  stat(): Promise<{ size: number }>;
  close(): Promise<void>;
}

/** The source of a container's log. */
export interface LogSource {
  open(): Promise<LogFile>;
  /** Resolves when the file may have grown beyond this position, or has been replaced. */
  changed(file: LogFile, position: number, signal: AbortSignal): Promise<void>;
  /** Returns the new file if a rotation has replaced this one. */
  replaced(file: LogFile): Promise<LogFile | undefined>;
}

/**
 * Streams a container's log file for `kubectl logs`. Resolves at the end of the log, or when the
 * signal is aborted.
 *
 * Without `follow`, only what exists at the start is copied. A container that writes faster than
 * its log is read would otherwise keep the reader busy forever.
 */
export async function streamFrom(
  source: LogSource,
  options: LogOptions,
  deps: LogDeps,
  signal: AbortSignal,
): Promise<void> {
  let file = await source.open();
  deps.start?.();

  try {
    const output = new Output(options, deps);
    const end = await endOfLines(file);
    let position =
      options.tailLines === undefined ? 0 : await tailOffset(file, end, options.tailLines);
    if (!options.follow) {
      await copy(file, position, output, signal, end);
      return await output.end();
    }

    while (!signal.aborted && !output.full) {
      const running = await deps.running();
      position = await copy(file, position, output, signal);
      if (output.full) break;
      if (running) await source.changed(file, position, signal);

      const rotated = await source.replaced(file);
      // The container's state was checked before the file was read. So if it has exited, everything
      // has been copied.
      if (!running && !rotated) break;
      if (rotated) {
        await copy(file, position, output, signal);
        await file.close();
        file = rotated;
        position = 0;
      } else if ((await file.stat()).size < position) {
        position = 0; // the file was truncated
      }
    }

    await output.end();
  } finally {
    await file.close();
  }
}

/** Copies the file up to `end` or EOF. Returns the offset after the last copied byte. */
async function copy(
  file: LogFile,
  from: number,
  output: Output,
  signal: AbortSignal,
  end = Number.POSITIVE_INFINITY,
): Promise<number> {
  let position = from;
  while (!signal.aborted && !output.full && position < end) {
    const length = Math.min(CHUNK_BYTES, end - position);
    const { bytesRead, buffer } = await file.read({ buffer: Buffer.alloc(length), position });
    if (bytesRead === 0) break;
    position += bytesRead;
    await output.add(buffer.subarray(0, bytesRead));
  }
  return position;
}

/** Returns the size of the file without an unfinished last line. */
async function endOfLines(file: LogFile): Promise<number> {
  const { size } = await file.stat();
  for await (const { start, line } of linesBackwards(file, size)) {
    return line.at(-1) === NEWLINE ? size : start;
  }
  return size;
}

/**
 * Returns where the last `lines` lines before `end` begin. A long line of a container is split into
 * several lines of the file, which count as one.
 */
async function tailOffset(file: LogFile, end: number, lines: number): Promise<number> {
  let begin = end;
  let seen = 0;
  for await (const { start, line } of linesBackwards(file, end)) {
    if (begin === end || endsLine(line.subarray(0, -1))) {
      if (seen === lines) return begin;
      seen++;
    }
    begin = start;
  }
  return begin;
}

/** Yields the file's lines before `end`, the last one first. Each one includes its newline. */
async function* linesBackwards(
  file: LogFile,
  end: number,
): AsyncGenerator<{ start: number; line: Buffer }> {
  let rest: Buffer = Buffer.alloc(0);
  for (let start = end; start > 0;) {
    const length = Math.min(CHUNK_BYTES, start);
    start -= length;
    const { bytesRead, buffer } = await file.read({
      buffer: Buffer.alloc(length),
      position: start,
    });
    const data = Buffer.concat([buffer.subarray(0, bytesRead), rest]);
    let until = data.length;
    while (until > 1) {
      const newline = data.lastIndexOf(NEWLINE, until - 2);
      if (newline < 0) break;
      yield { start: start + newline + 1, line: data.subarray(newline + 1, until) };
      until = newline + 1;
    }
    rest = data.subarray(0, Math.min(until, MAX_LINE_BYTES));
  }
  if (rest.length > 0) yield { start: 0, line: rest };
}

/** Splits the data into lines, and writes those that the options select. */
class Output {
  full = false;
  private rest: Buffer = Buffer.alloc(0);
  private leftBytes: number;
  private atLineStart = true;
  private readonly options: LogOptions;
  private readonly deps: LogDeps;

  constructor(options: LogOptions, deps: LogDeps) {
    this.options = options;
    this.deps = deps;
    this.leftBytes = options.limitBytes ?? Number.POSITIVE_INFINITY;
  }

  async add(chunk: Buffer): Promise<void> {
    const data = this.rest.length ? Buffer.concat([this.rest, chunk]) : chunk;
    const parts: Buffer[] = [];
    let from = 0;
    for (let at = data.indexOf(NEWLINE, from); at >= 0; at = data.indexOf(NEWLINE, from)) {
      this.line(data.subarray(from, at), parts);
      from = at + 1;
    }
    this.rest = Buffer.from(data.subarray(Math.max(from, data.length - MAX_LINE_BYTES)));
    await this.send(parts);
  }

  async end(): Promise<void> {
    const parts: Buffer[] = [];
    if (this.rest.length > 0) this.line(this.rest, parts);
    await this.send(parts);
  }

  private line(line: Buffer, parts: Buffer[]): void {
    const parsed = parseLogLine(line);
    if (!parsed || (this.options.stream && parsed.stream !== this.options.stream)) return;
    if (this.options.sinceMs !== undefined && Date.parse(parsed.time) < this.options.sinceMs) {
      return;
    }
    if (this.options.timestamps && this.atLineStart) parts.push(Buffer.from(`${parsed.time} `));
    parts.push(parsed.text);
    this.atLineStart = parsed.text.at(-1) === NEWLINE;
  }

  private async send(parts: Buffer[]): Promise<void> {
    if (parts.length === 0 || this.full) return;
    let data = Buffer.concat(parts);
    if (data.length >= this.leftBytes) {
      data = data.subarray(0, this.leftBytes);
      this.full = true;
    }
    this.leftBytes -= data.length;
    if (data.length > 0) await this.deps.write(data);
  }
}
