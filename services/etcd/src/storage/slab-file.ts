import { closeSync, ftruncateSync, mkdirSync, openSync, readSync, rmSync, write, writeSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "@flotilla/base";
import type { SlabFile } from "@flotilla/mvcc";

/** Slabs start at multiples of this size, and most of them fit into one such slot. */
const SLOT_BYTES = 1 << 20;
/** After a failed write, for example on a full disk, this many slabs stay in memory before the next attempt. */
const PAUSE_WRITES = 64;

/**
 * Opens the file for values that have no room in memory. It has no name, so it vanishes with the process. That is safe, because a
 * restart reads everything from the snapshot and the log. For the same reason it is never synced, and the kernel caches it as
 * memory allows.
 */
export function openSlabFile(folder: string, log: Logger): SlabFile & { close(): void } {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const path = join(folder, "values.tmp");
  const fd = openSync(path, "w+", 0o600);
  rmSync(path);
  const free: number[] = [];
  const slots = new Map<number, number>();
  let end = 0;
  let pause = 0;
  let writing = 0;
  let closing = false;

  const take = (count: number): number => {
    const slot = count === 1 ? free.pop() : takeNeighbours(free, count);
    const first = slot ?? end;
    if (slot === undefined) end += count;
    slots.set(first, count);
    return first;
  };
  const giveBack = (first: number): void => {
    for (let i = slots.get(first) ?? 0; i > 0; i--) free.push(first + i - 1);
    slots.delete(first);
    if (slots.size > 0) return;
    free.length = 0;
    end = 0;
    ftruncateSync(fd, 0);
  };
  const failed = (first: number, error: Error): void => {
    log.warn("values stay in memory: they cannot be written to disk", { error: error.message });
    pause = PAUSE_WRITES;
    giveBack(first);
  };
  /** Tells whether this write is left out because another one has failed recently, and counts it. */
  const isPausing = (): boolean => {
    if (pause === 0) return false;
    pause--;
    return true;
  };

  /** Waits for a running write, because the number of a closed file descriptor could belong to another file by then. */
  const close = (): void => {
    closing = true;
    if (writing === 0) closeSync(fd);
  };

  return {
    write(bytes, done) {
      if (isPausing()) return void queueMicrotask(() => done(undefined));
      const first = take(Math.ceil(bytes.length / SLOT_BYTES));
      writing++;
      const next = (at: number): void =>
        write(fd, bytes, at, bytes.length - at, first * SLOT_BYTES + at, (error, written) => {
          if (!error && at + written < bytes.length) return next(at + written);
          writing--;
          if (closing) return close();
          if (!error) return done(first * SLOT_BYTES);
          failed(first, error);
          done(undefined);
        });
      next(0);
    },
    writeNow(bytes) {
      if (closing || isPausing()) return undefined;
      const first = take(Math.ceil(bytes.length / SLOT_BYTES));
      try {
        for (let at = 0; at < bytes.length; ) at += writeSync(fd, bytes, at, bytes.length - at, first * SLOT_BYTES + at);
        return first * SLOT_BYTES;
      } catch (error) {
        failed(first, error as Error);
        return undefined;
      }
    },
    read(place, length) {
      const out = new Uint8Array(length);
      for (let at = 0; at < length; ) {
        const count = readSync(fd, out, at, length - at, place + at);
        if (count === 0) throw new Error(`values are missing from ${path} at ${place + at}`);
        at += count;
      }
      return out;
    },
    free: (place) => giveBack(place / SLOT_BYTES),
    close,
  };
}

/** Takes this many free slots that follow each other, and returns the first one. Without it, large values would let the file grow forever. */
function takeNeighbours(free: number[], count: number): number | undefined {
  free.sort((a, b) => a - b);
  const at = free.findIndex((slot, i) => free[i + count - 1] === slot + count - 1);
  return at < 0 ? undefined : free.splice(at, count)[0];
}
