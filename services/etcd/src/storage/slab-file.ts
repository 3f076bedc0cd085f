import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  write,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import type { Logger } from "@flotilla/base";
import type { SlabFile } from "@flotilla/mvcc";

/** Slabs start at multiples of this size, and most of them fit into one such slot. */
const SLOT_BYTES = 1 << 20;
/**
 * After a failed write, for example on a full disk, this many slabs stay in memory before the next
 * attempt.
 */
const PAUSE_WRITES = 64;

/**
 * Opens the spill file for values that don't fit in memory. It is unlinked, so it disappears with
 * the process. That is safe, because a restart reads everything from the snapshot and the WAL. For
 * the same reason it is never fsynced, and stays in the page cache as memory allows.
 */
export function openSlabFile(dir: string, log: Logger): SlabFile & { close(): void } {
  mkdirSync(dir, { recursive: true, mode: 0o700 });
  const path = join(dir, "values.tmp");
  const fd = openSync(path, "w+", 0o600);
  rmSync(path);
  const free: number[] = [];
  const slots = new Map<number, number>();
  let end = 0;
  let pause = 0;
  let writing = 0;
  let closing = false;

  const allocate = (count: number): number => {
    const slot = count === 1 ? free.pop() : takeContiguous(free, count);
    const first = slot ?? end;
    if (slot === undefined) end += count;
    slots.set(first, count);
    return first;
  };
  const release = (first: number): void => {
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
    release(first);
  };
  /** Returns whether this write is skipped as backoff after a failure. Counts it if so. */
  const isPausing = (): boolean => {
    if (pause === 0) return false;
    pause--;
    return true;
  };

  /** Waits for in-flight writes, because the file descriptor could be reused once it is closed. */
  const close = (): void => {
    closing = true;
    if (writing === 0) closeSync(fd);
  };

  return {
    write(bytes, done) {
      if (isPausing()) return void queueMicrotask(() => done(undefined));
      const first = allocate(Math.ceil(bytes.length / SLOT_BYTES));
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
      const first = allocate(Math.ceil(bytes.length / SLOT_BYTES));
      try {
        for (let at = 0; at < bytes.length;) {
          at += writeSync(fd, bytes, at, bytes.length - at, first * SLOT_BYTES + at);
        }
        return first * SLOT_BYTES;
      } catch (error) {
        failed(first, error as Error);
        return undefined;
      }
    },
    read(offset, length) {
      const out = new Uint8Array(length);
      for (let at = 0; at < length;) {
        const count = readSync(fd, out, at, length - at, offset + at);
        if (count === 0) throw new Error(`values are missing from ${path} at ${offset + at}`);
        at += count;
      }
      return out;
    },
    free: (offset) => release(offset / SLOT_BYTES),
    close,
  };
}

/**
 * Allocates this many contiguous free slots, and returns the first one. Without it, large values
 * would grow the file without bound.
 */
function takeContiguous(free: number[], count: number): number | undefined {
  free.sort((a, b) => a - b);
  const at = free.findIndex((slot, i) => free[i + count - 1] === slot + count - 1);
  return at < 0 ? undefined : free.splice(at, count)[0];
}
