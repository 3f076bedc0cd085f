/** One file of a recording. */
export interface Segment {
  /** Unix milliseconds at which it begins. It is also the file's name. */
  start: number;
  /** Size on the disk. */
  bytes: number;
}

/** The files of a recording. Their contents are text in lines. */
export interface SegmentFiles {
  list(): Segment[];
  /**
   * Adds text to the end of a file, and creates the file if it doesn't exist.
   * @throws Error if it can't be written
   */
  append(start: number, text: string): void;
  /**
   * Compresses a file that is complete. Resolves to its new size. Does nothing if the file is
   * compressed already.
   */
  pack(start: number): Promise<number>;
  read(start: number): Promise<string>;
  remove(start: number): void;
}

export interface SegmentLimits {
  /** Size of all files together. The oldest ones are removed when there is more. */
  bytesMax: number;
  /**
   * A file is complete when it has this many characters, but at least twice as many as its first
   * lines.
   */
  segmentChars: number;
}

/**
 * A segmented log of JSON lines. Each segment starts with a snapshot of the state, so it can be
 * read independently. Invariants:
 * 1. Only the newest segment is written. A restart or a failed write starts a new one, because the
 *    old one's tail may be torn.
 * 2. Readers ignore a torn last line.
 */
export class Segments {
  private readonly files: SegmentFiles;
  private readonly limits: SegmentLimits;
  /** Returns the lines with which a file begins. */
  private readonly begin: (at: number) => Iterable<string>;
  private readonly known: Segment[];
  private current: { segment: Segment; chars: number; charsMax: number } | undefined;

  constructor(files: SegmentFiles, limits: SegmentLimits, begin: (at: number) => Iterable<string>) {
    this.files = files;
    this.limits = limits;
    this.begin = begin;
    this.known = files.list().sort((a, b) => a.start - b.start);
    for (const segment of this.known) void this.pack(segment);
  }

  get start(): number | undefined {
    return this.known[0]?.start;
  }

  /**
   * Appends one or more lines.
   * @throws Error if that fails, for example because the disk is full. The recording then has a
   *   gap.
   */
  append(at: number, line: string): void {
    if (!this.current || this.current.chars >= this.current.charsMax) this.next(at);
    this.write(`${line}\n`);
  }

  /**
   * Returns the lines of the file that contains this timestamp, or of the first file if the
   * timestamp precedes it.
   */
  async around(at: number): Promise<string[]> {
    const segment = this.known.findLast(({ start }) => start <= at) ?? this.known[0];
    return segment ? splitCompleteLines(await this.files.read(segment.start)) : [];
  }

  /** Yields the lines of all files with lines from this time, newest file first. */
  async *back(from: number, to: number): AsyncGenerator<string[]> {
    const last = this.known.findLastIndex(({ start }) => start <= to);
    for (const [at, segment] of [...this.known.slice(0, last + 1).entries()].reverse()) {
      const end = this.known[at + 1]?.start ?? Number.POSITIVE_INFINITY;
      if (end < from) return;
      // The file may have been removed in the meantime, because newer ones needed its space.
      // One that is damaged is skipped too, so that the rest of the recording stays readable.
      yield splitCompleteLines(await this.files.read(segment.start).catch(() => ""));
    }
  }

  /** Returns the lines of all files with lines from this time, in order of time. */
  async between(from: number, to: number): Promise<string[]> {
    const files: string[][] = [];
    for await (const lines of this.back(from, to)) files.unshift(lines);
    return files.flat();
  }

  private next(at: number): void {
    const full = this.known.at(-1);
    // Two files can't begin in the same millisecond.
    const start = Math.max(at, (this.known.at(-1)?.start ?? 0) + 1);
    const segment = { start, bytes: 0 };
    this.known.push(segment);
    this.current = { segment, chars: 0, charsMax: this.limits.segmentChars };
    if (full) void this.pack(full);
    const lines = [...this.begin(at)];
    if (lines.length > 0) this.write(`${lines.join("\n")}\n`);
    this.current.charsMax = Math.max(this.limits.segmentChars, 2 * this.current.chars);
  }

  private write(text: string): void {
    const current = this.current!;
    const { segment } = current;
    try {
      this.files.append(segment.start, text);
    } catch (error) {
      // The write may have been partial, so the next line must begin in a new file.
      this.current = undefined;
      throw error;
    }
    current.chars += text.length;
    segment.bytes += text.length;
    this.limit();
  }

  private async pack(segment: Segment): Promise<void> {
    // Compression is best effort: if it fails, for example on a full disk, the file stays as it is
    // and is retried at the next start.
    segment.bytes = await this.files.pack(segment.start).catch(() => segment.bytes);
    this.limit();
  }

  private limit(): void {
    let sum = this.known.reduce((total, { bytes }) => total + bytes, 0);
    while (sum > this.limits.bytesMax && this.known.length > 1) {
      const oldest = this.known.shift()!;
      sum -= oldest.bytes;
      this.files.remove(oldest.start);
    }
  }
}

function splitCompleteLines(text: string): string[] {
  const lines = text.split("\n");
  lines.pop(); // what comes after the last line break is empty or incomplete
  return lines;
}
