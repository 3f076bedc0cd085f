import type { SegmentFiles } from "@flotilla/recording";
import { compress, decompress } from "../scenario/packed.ts";

type Stream = "frames" | "objects" | "events";
/** The contents of a segment. A finished segment is compressed, to about a tenth of its size. */
type Contents = string | Uint8Array<ArrayBuffer>;
/** Plain text, or gzip data in base64. */
type SavedContents = string | { readonly gzip: string };
/** The segments of each stream of the recording, by start time. */
export type SavedFiles = Readonly<Record<Stream, readonly (readonly [number, SavedContents])[]>>;

/** Keeps the recording in memory while the tab is open. */
export class MemoryFiles {
  private readonly streams: Record<Stream, Map<number, Contents>>;

  constructor({ frames, objects, events }: SavedFiles = { frames: [], objects: [], events: [] }) {
    this.streams = { frames: loaded(frames), objects: loaded(objects), events: loaded(events) };
  }

  save(): SavedFiles {
    const { frames, objects, events } = this.streams;
    return { frames: saved(frames), objects: saved(objects), events: saved(events) };
  }

  readonly of = (stream: Stream): SegmentFiles => {
    const files = this.streams[stream];
    return {
      list: () => [...files].map(([start, { length }]) => ({ start, bytes: length })),
      append: (start, text) => void files.set(start, `${files.get(start) ?? ""}${text}`),
      async pack(start) {
        const text = files.get(start) ?? "";
        if (typeof text !== "string") return text.length;
        const packed = await compress(text, "gzip");
        // It may have been removed in the meantime.
        if (files.has(start)) files.set(start, packed);
        return packed.length;
      },
      async read(start) {
        const contents = files.get(start) ?? "";
        return typeof contents === "string" ? contents : decompress(contents, "gzip");
      },
      remove: (start) => void files.delete(start),
    };
  };
}

const saved = (files: ReadonlyMap<number, Contents>) =>
  [...files].map(
    ([start, contents]) =>
      [
        start,
        typeof contents === "string"
          ? contents
          : { gzip: Buffer.from(contents).toString("base64") },
      ] as const,
  );

const loaded = (files: SavedFiles[Stream]) =>
  new Map(
    files.map(([start, contents]) => [
      start,
      typeof contents === "string"
        ? contents
        : new Uint8Array(Buffer.from(contents.gzip, "base64")),
    ]),
  );
