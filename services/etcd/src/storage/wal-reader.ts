import type { Entry, HardState } from "@flotilla/raft";
import { joinPath } from "./disk.ts";
import { type DiskRecord, hasSyncedRecordAfter, readRecord } from "./record.ts";
import {
  createSegment,
  decodeEntry,
  decodeHardState,
  isSegmentName,
  parseFirstIndex,
  parseSequence,
  WAL,
  Wal,
  type WalMeta,
  type WalOptions,
} from "./wal.ts";

/** Thrown when the WAL is corrupt. The message names the file and the offset. */
export class CorruptLogError extends Error {
  override name = "CorruptLogError";

  constructor(file: string, offsetBytes: number, what: string) {
    super(`${file}: ${what} at offset ${offsetBytes}. This member's WAL is corrupt`);
  }
}

export interface WalContents {
  readonly meta: WalMeta;
  readonly hardState: HardState | undefined;
  /** The entries after the snapshot, without gaps. */
  readonly entries: Entry[];
}

/** What has been read so far. */
interface ReplayState {
  meta?: WalMeta;
  hardState?: HardState;
  entries: Entry[];
  last: number;
}

/**
 * Replays the WAL from the snapshot at index `after`, truncates a torn record at its end, and opens
 * it for appending. Returns undefined if there is no WAL. Everything that was read is synced first,
 * because the previous process may have crashed between a write and its fsync.
 * @throws CorruptLogError for any corruption except a torn last write
 */
export async function openWal(
  options: Omit<WalOptions, "meta">,
  after: number,
): Promise<{ wal: Wal; contents: WalContents } | undefined> {
  const { disk, dir } = options;
  const all = disk.list(dir).filter(isSegmentName);
  if (all.length === 0) return undefined;

  const read = (name: string) =>
    disk.readInBackground?.(joinPath(dir, name)) ?? disk.read(joinPath(dir, name));
  const readFrom = async (first: number) => {
    const segments = await Promise.all(all.slice(first).map(read));
    const state: ReplayState = { entries: [], last: after };
    let goodBytes = 0;

    for (const [i, name] of all.entries()) {
      if (i < first) continue;
      if (i > first && parseSequence(name) !== parseSequence(all[i - 1]!) + 1) {
        throw new CorruptLogError(name, 0, "the segment before is missing");
      }
      goodBytes = readSegment(
        segments[i - first]!,
        joinPath(dir, name),
        i === all.length - 1,
        after,
        state,
      );
    }
    return { state, goodBytes };
  };

  // Skips the segments that contain only entries up to the snapshot.
  const first = Math.max(
    0,
    all.findLastIndex((name) => parseFirstIndex(name) <= after + 1),
  );
  let found = await readFrom(first);
  // The last segment may have been torn during its creation. The metadata and the hard state are
  // then in the previous one.
  if (found.goodBytes === 0 && first > 0 && first === all.length - 1) {
    found = await readFrom(first - 1);
  }

  const { state, goodBytes } = found;
  const lastName = all[all.length - 1]!;
  if (!state.meta) {
    // The very first segment is torn, because the process crashed while creating it. So nothing in
    // it was ever acknowledged.
    if (all.length > 1) throw new CorruptLogError(lastName, 0, "no metadata");
    disk.remove(joinPath(dir, lastName));
    return undefined;
  }

  const { meta, hardState, entries, last } = state;
  const lost = (hardState?.commit ?? 0) > Math.max(after, last);
  if (lost) {
    throw new CorruptLogError(
      joinPath(dir, lastName),
      goodBytes,
      `the log ends at entry ${last}, before the commit ${hardState?.commit},`,
    );
  }

  // If the last segment is torn at its very start, it is recreated with the records that every
  // segment begins with.
  const file =
    goodBytes === 0
      ? await createSegment(disk, dir, lastName, meta, hardState)
      : await disk.open(joinPath(dir, lastName), goodBytes);
  await file.sync();
  const at = { sequence: parseSequence(lastName), sizeBytes: goodBytes, last, hardState };
  return { wal: new Wal({ ...options, meta }, file, at), contents: { meta, hardState, entries } };
}

/**
 * Reads a segment. Returns how many of its bytes are valid.
 * @throws CorruptLogError
 */
function readSegment(
  data: Buffer,
  file: string,
  isLast: boolean,
  after: number,
  state: ReplayState,
): number {
  let offset = 0;
  let hasStarted = false;
  for (;;) {
    const record = readRecord(data, offset);
    if (record === "end") return offset;
    if (record === "torn" && isLast && !hasSyncedRecordAfter(data, offset)) {
      return hasStarted ? offset : 0;
    }
    if (record === "torn") {
      throw new CorruptLogError(file, offset, "an incomplete record before the end of the log");
    }
    if (record === "corrupt") {
      throw new CorruptLogError(file, offset, "a record whose checksum does not match");
    }
    hasStarted ||= record.type !== WAL.meta;
    replayRecord(state, record, after, file, offset);
    offset = record.end;
  }
}

function replayRecord(
  state: ReplayState,
  { type, payload }: DiskRecord,
  after: number,
  file: string,
  offset: number,
): void {
  try {
    if (type === WAL.meta) {
      state.meta = JSON.parse(payload.toString()) as WalMeta;
    } else if (type === WAL.hardState) {
      state.hardState = decodeHardState(payload);
    } else if (type === WAL.restore) {
      restore(
        state,
        (JSON.parse(payload.toString()) as { index: number }).index,
        after,
        file,
        offset,
      );
    } else if (type === WAL.entry) {
      addEntry(state, decodeEntry(payload), after, file, offset);
    } else {
      throw new CorruptLogError(file, offset, `a record of unknown type ${type}`);
    }
  } catch (error) {
    // The checksum is valid, but the payload is unreadable: it was written by another version, or
    // edited.
    throw error instanceof CorruptLogError
      ? error
      : new CorruptLogError(file, offset, `an unreadable record of type ${type}`);
  }
}

/**
 * Handles a snapshot that has replaced all earlier entries. The snapshot was on disk before this
 * record was written, so it must be there.
 */
function restore(
  state: ReplayState,
  index: number,
  after: number,
  file: string,
  offset: number,
): void {
  if (index > after) {
    throw new CorruptLogError(
      file,
      offset,
      `the snapshot of entry ${index} is missing or corrupt: the WAL continues after it`,
    );
  }
  state.entries.length = 0;
  state.last = after;
}

/**
 * Adds an entry. It replaces an earlier entry with the same index, together with all entries that
 * follow that one.
 */
function addEntry(
  state: ReplayState,
  entry: Entry,
  after: number,
  file: string,
  offset: number,
): void {
  if (entry.index <= after) return;
  const at = entry.index - after - 1;
  if (at > state.entries.length) {
    throw new CorruptLogError(
      file,
      offset,
      `entry ${entry.index} follows ${after + state.entries.length}`,
    );
  }
  state.entries.length = at;
  state.entries.push(entry);
  state.last = entry.index;
}
