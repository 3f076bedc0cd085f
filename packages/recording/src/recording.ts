import type { History } from "./dashboard-api.ts";
import { type ClusterEvent, type EventRow, ROW_OF } from "./events.ts";
import { type Excerpt, type ObjectVersion, objectAt, type Past, tableAt } from "./excerpt.ts";
import { type Frame, fullFrame, type Table } from "./frame.ts";
import { type SegmentFiles, Segments } from "./segments.ts";

const MEGABYTE = 1024 * 1024;
export const RECORDING_BYTES = 64 * MEGABYTE;
/** Each stream's share of the size limit. */
const SHARES = { frames: 0.5, objects: 0.375, events: 0.125 };
const SEGMENT_CHARS = MEGABYTE;
/** Minimum number of segments per stream, so that deleting the oldest loses only a small share. */
const MIN_SEGMENTS = 6;
/**
 * In a cluster with thousands of pods, objects that were created after this size was reached aren't
 * recorded.
 */
const MAX_NEWEST_CHARS = 32 * MEGABYTE;
/** Events may be reported this late, so they can be in a later file. */
const LATE_MS = 60_000;

/** Maximum number of events in a history response, to keep the dashboard fast. */
const MAX_EVENTS = 5000;
/** The rows that may be dropped from a long history, least important first. */
const EXPENDABLE: readonly EventRow[] = [
  "reports",
  "pods",
  "endpoints",
  "requests",
  "raft",
  "processes",
];

/**
 * A cluster's history on disk. It has three streams, each with its own access pattern:
 * 1. frames without their events: the table at any time
 * 2. events: queried by time range
 * 3. objects: every version of every Kubernetes object
 */
export class Recording implements Past {
  private readonly frames: Segments;
  private readonly events: Segments;
  private readonly objects: Segments;
  /** The newest version of each object as JSON. Each file of versions begins with all of them. */
  private readonly newest = new Map<string, string>();
  private newestChars = 0;

  /** @param table returns the table as it is after the newest frame */
  constructor(
    files: (stream: keyof typeof SHARES) => SegmentFiles,
    table: () => Table,
    bytesMax = RECORDING_BYTES,
  ) {
    const limits = (stream: keyof typeof SHARES) => {
      const quotaBytes = bytesMax * SHARES[stream];
      return {
        bytesMax: quotaBytes,
        segmentChars: Math.min(SEGMENT_CHARS, quotaBytes / MIN_SEGMENTS),
      };
    };
    this.frames = new Segments(files("frames"), limits("frames"), (at) => [
      JSON.stringify(fullFrame(table(), at)),
    ]);
    this.events = new Segments(files("events"), limits("events"), () => []);
    this.objects = new Segments(files("objects"), limits("objects"), () => this.newest.values());
  }

  /**
   * Appends a frame's entries and events to the recording.
   * @throws Error if the disk is full
   */
  add(frame: Frame): void {
    const { events, ...rest } = frame;
    // If a frame is lost here, the recording is wrong until the next file, which begins with a full
    // frame.
    if (Object.keys(frame.entries).length > 0) {
      this.frames.append(frame.at, JSON.stringify({ ...rest, events: [] }));
    }
    if (events.length > 0) {
      this.events.append(frame.at, events.map((event) => JSON.stringify(event)).join("\n"));
    }
  }

  /**
   * Adds a version of an object. Pass null if the object was deleted.
   * @throws Error if the disk is full
   */
  addObject(at: number, key: string, object: unknown): void {
    const line = JSON.stringify({ at, key, object } satisfies ObjectVersion);
    const before = this.newest.get(key);
    if (!before && this.newestChars > MAX_NEWEST_CHARS) return;
    this.newestChars -= before?.length ?? 0;
    if (object === null) {
      this.newest.delete(key);
    } else {
      this.newest.set(key, line);
      this.newestChars += line.length;
    }
    this.objects.append(at, line);
  }

  /**
   * Returns the full table at a timestamp. Earlier timestamps are clamped to the start of the
   * recording.
   */
  async table(at: number): Promise<Frame> {
    return tableAt(parsed<Frame>(await this.frames.around(at)), at);
  }

  /**
   * Returns an object as it was at a timestamp, or undefined if it didn't exist or isn't recorded.
   */
  async object(key: string, at: number): Promise<unknown> {
    const needle = `"key":${JSON.stringify(key)},`;
    const lines = (await this.objects.around(at)).filter((line) => line.includes(needle));
    return objectAt([...parsed<ObjectVersion>(lines)], key, at);
  }

  /** Returns everything recorded in a time range. */
  async excerpt(from: number, to: number): Promise<Excerpt> {
    const start = Math.max(from, this.frames.start ?? to);
    const frames = [...parsed<Frame>(await this.frames.between(start, to))].filter(
      ({ at }) => at <= to,
    );
    const versions = [...parsed<ObjectVersion>(await this.objects.between(start, to))].filter(
      ({ at }) => at <= to,
    );
    // Each file repeats the newest versions of the file before it.
    const newest = new Map(
      versions.map((version) => [
        `${version.at <= start ? "" : version.at} ${version.key}`,
        version,
      ]),
    );
    const { events, thinned } = await this.history(start, to);
    return {
      from: start,
      to,
      frames: [tableAt(frames, start), ...frames.filter(({ at }) => at > start)],
      events,
      thinned,
      objects: [...newest.values()].sort((a, b) => a.at - b.at),
    };
  }

  async history(from: number, to: number): Promise<History> {
    const pieces: ClusterEvent[][] = [];
    for await (const lines of this.events.back(from, to + LATE_MS)) {
      pieces.push(
        lines
          .map((line) => JSON.parse(line) as ClusterEvent)
          .filter(({ at }) => at >= from && at <= to),
      );
    }
    const all = pieces.flat().sort((a, b) => a.at - b.at);
    const events = thin(all);
    return { start: this.frames.start ?? to, events, thinned: events.length < all.length };
  }
}

function* parsed<T>(lines: readonly string[]): Generator<T> {
  for (const line of lines) yield JSON.parse(line) as T;
}

/** Drops the oldest events of the least important rows until the limit is met. */
function thin(events: ClusterEvent[]): ClusterEvent[] {
  let left = events;
  for (const row of EXPENDABLE) {
    let excess = left.length - MAX_EVENTS;
    if (excess <= 0) return left;
    left = left.filter(({ type }) => ROW_OF[type] !== row || excess-- <= 0);
  }
  return left.slice(-MAX_EVENTS);
}
