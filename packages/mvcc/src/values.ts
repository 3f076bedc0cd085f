import { assert } from "@flotilla/base";
import type { Bytes } from "./types.ts";

/**
 * Stores values outside of the JavaScript heap, so that the garbage collector needn't visit each of
 * them.
 *
 * A value is appended to the open slab, which is a large byte array, and is found again by its slab
 * and its position. To the garbage collector, a slab with a thousand values is a single object. If
 * the full slabs take more than `maxResidentBytes`, the oldest ones are moved to the `SlabFile`, if
 * there is one, and are read from there when needed.
 *
 * Every value must be released with `release`. Invariants:
 * 1. The bytes of a value never change.
 * 2. A slab stays in memory until the file has all of its bytes.
 * 3. `liveBytes` is the size of the values that are still in use. When it reaches zero, the slab is
 *    released.
 */
export interface SlabFile {
  /**
   * Writes a slab. `done` is called later with its file offset, or with undefined if the write
   * failed.
   */
  write(bytes: Uint8Array, done: (offset: number | undefined) => void): void;
  /** Writes synchronously, unlike `write`, and returns the offset. */
  writeNow(bytes: Uint8Array): number | undefined;
  read(offset: number, length: number): Uint8Array;
  free(offset: number): void;
}

export const SLAB_BYTES = 1 << 20;
/** A larger value gets a slab of its own. */
const MAX_SHARED_BYTES = SLAB_BYTES >> 2;
const MAX_RESIDENT_BYTES = 16 << 20;
/** How many slabs from the file are kept in memory after they have been read as a whole. */
const MAX_CACHED = 8;
/**
 * Values are copied out of mostly empty slabs only if more than this is wasted. Without a file, all
 * of it is memory, so less is tolerated. A slab counts as mostly empty if less than a quarter of it
 * is in use.
 */
const MIN_WASTE_BYTES = { withFile: 32 << 20, inMemory: 2 << 20 };
const SPARSE = 4;

export interface Slab {
  bytes: Uint8Array | undefined;
  readonly sizeBytes: number;
  usedBytes: number;
  liveBytes: number;
  /** The position in the file, once the slab has been written there. */
  offset: number | undefined;
  /**
   * Whether the slab may be spilled to the file. It may not during a write, or after a failed one.
   */
  state: "movable" | "writing" | "failed";
  readonly owner: Values;
}

export interface ValuesOptions {
  readonly file?: SlabFile;
  readonly maxResidentBytes?: number;
}

export class Values {
  private readonly file: SlabFile | undefined;
  private readonly maxResidentBytes: number;
  private open: Slab;
  /** The full slabs in memory, with the oldest first. */
  private readonly full: Slab[] = [];
  private residentBytes = 0;
  private writing = false;
  private readonly cache = new Map<Slab, Uint8Array>();
  private lastMiss: Slab | undefined;
  /** The slabs that are in the file. */
  private readonly spilled = new Set<Slab>();
  private allocatedBytes = 0;
  private liveBytes = 0;
  /**
   * The memory of the last slab that was moved out. The next slab reuses it, because new memory
   * costs a page fault for every 4 KB.
   */
  private spare: Uint8Array | undefined;
  private discarded = false;
  /** The slab of all empty values, which need no memory. */
  private readonly none: Slab;

  constructor({ file, maxResidentBytes = MAX_RESIDENT_BYTES }: ValuesOptions = {}) {
    this.file = file;
    this.maxResidentBytes = maxResidentBytes;
    this.none = this.newSlab(0);
    this.open = this.none;
  }

  /** True if the slabs contain more unused than used bytes. */
  get isWasteful(): boolean {
    const minWasteBytes = this.file ? MIN_WASTE_BYTES.withFile : MIN_WASTE_BYTES.inMemory;
    return this.allocatedBytes - this.liveBytes > Math.max(minWasteBytes, this.liveBytes);
  }

  isSparse(slab: Slab): boolean {
    return slab !== this.open && slab.liveBytes * SPARSE < slab.usedBytes;
  }

  /** Returns a slab with space for `length` more bytes, starting at its `usedBytes`. */
  private reserve(length: number): Slab {
    if (length > MAX_SHARED_BYTES) {
      const slab = this.newSlab(length);
      this.sealed(slab);
      return slab;
    }
    if (this.open === this.none || this.open.sizeBytes - this.open.usedBytes < length) {
      if (this.open !== this.none) this.sealed(this.open);
      this.open = this.newSlab(SLAB_BYTES);
    }
    return this.open;
  }

  /** Stores a value. It ends at the `usedBytes` of the returned slab. */
  append(value: Bytes | Uint8Array): Slab {
    const { length } = value;
    if (length === 0) return this.none;
    const slab = this.reserve(length);
    const { bytes } = slab;
    assert(bytes, "a reserved slab is in memory");
    const at = slab.usedBytes;
    if (typeof value === "string") {
      bufferOver(bytes).write(value, at, length, "latin1");
    } else {
      bytes.set(value, at);
    }
    slab.usedBytes += length;
    slab.liveBytes += length;
    this.liveBytes += length;
    // At most one slab is spilled per new slab, so that a backlog after a full disk doesn't block
    // the member.
    if (at === 0 && this.residentBytes > 2 * this.maxResidentBytes) this.spillNow();
    this.spill();
    return slab;
  }

  /** Returns a view of the bytes, which is valid until the next write. */
  read(slab: Slab, at: number, length: number): Uint8Array {
    const bytes = slab.bytes ?? this.cache.get(slab);
    if (bytes) return bytes.subarray(at, at + length);
    assert(this.file && slab.offset !== undefined, "a slab that isn't in memory is in the file");
    // The first read from a slab in the file reads only the value. A second one right after it
    // suggests that many more will follow, so the whole slab is read.
    if (this.lastMiss !== slab) {
      this.lastMiss = slab;
      return this.file.read(slab.offset + at, length);
    }
    const all = this.file.read(slab.offset, slab.usedBytes);
    for (const oldest of this.cache.keys()) {
      if (this.cache.size < MAX_CACHED) break;
      this.cache.delete(oldest);
    }
    this.cache.set(slab, all);
    return all.subarray(at, at + length);
  }

  /**
   * Releases a value's bytes in a slab. Must be called when a value of this length is no longer
   * needed.
   */
  release(slab: Slab, length: number): void {
    slab.liveBytes -= length;
    this.liveBytes -= length;
    assert(slab.liveBytes >= 0, "no value is released twice");
    if (slab.liveBytes > 0 || slab === this.open || slab === this.none) return;
    this.cache.delete(slab);
    if (slab.offset !== undefined) {
      this.forget(slab);
    } else if (slab.state !== "writing") {
      this.drop(slab);
    }
    // A slab that is being written is released afterwards.
  }

  /** Releases everything. Nothing may be read or written afterwards. */
  discard(): void {
    this.discarded = true;
    for (const slab of this.spilled) this.forget(slab);
    this.full.length = 0;
    this.cache.clear();
  }

  private newSlab(length: number): Slab {
    this.allocatedBytes += length;
    const bytes = length === SLAB_BYTES && this.spare ? this.spare : new Uint8Array(length);
    if (bytes === this.spare) this.spare = undefined;
    return {
      bytes,
      sizeBytes: length,
      usedBytes: 0,
      liveBytes: 0,
      offset: undefined,
      state: "movable",
      owner: this,
    };
  }

  private sealed(slab: Slab): void {
    this.full.push(slab);
    this.residentBytes += slab.sizeBytes;
    if (slab.liveBytes === 0 && slab.usedBytes > 0) this.drop(slab);
  }

  /**
   * Moves the oldest slab to the file if there are too many in memory. Only one is written at a
   * time.
   */
  private spill(): void {
    const { file } = this;
    if (!file || this.writing || this.residentBytes <= this.maxResidentBytes) return;
    const slab = this.full.find((s) => s.state === "movable");
    if (!slab) return;
    assert(slab.bytes, "a movable slab is in memory");
    slab.state = "writing";
    this.writing = true;
    file.write(slab.bytes.subarray(0, slab.usedBytes), (offset) => {
      this.writing = false;
      if (this.discarded) {
        if (offset !== undefined) file.free(offset);
        return;
      }
      if (offset === undefined) {
        this.spillFailed(slab);
      } else {
        this.moved(slab, offset);
      }
      this.spill();
    });
  }

  /**
   * Moves the oldest slab to the file without waiting for the event loop. A member that restarts
   * appends all its values in a few turns, so `spill` alone would leave them all in memory. The
   * next slab reuses the memory of the one that was moved.
   */
  private spillNow(): void {
    const slab = this.file && this.full.find((s) => s.state === "movable");
    if (!slab) return;
    assert(slab.bytes, "a movable slab is in memory");
    const offset = this.file.writeNow(slab.bytes.subarray(0, slab.usedBytes));
    if (offset === undefined) {
      this.spillFailed(slab);
    } else {
      this.moved(slab, offset);
    }
  }

  /**
   * Handles a write that failed, e.g. on a full disk. The slab stays in memory until another write
   * has succeeded.
   */
  private spillFailed(slab: Slab): void {
    slab.state = "failed";
    if (slab.liveBytes === 0) this.drop(slab);
  }

  private moved(slab: Slab, offset: number): void {
    this.unload(slab);
    slab.offset = offset;
    this.spilled.add(slab);
    if (slab.liveBytes === 0) this.forget(slab);
    for (const other of this.full) if (other.state === "failed") other.state = "movable";
  }

  /** Releases a slab in memory of which nothing is in use any more. */
  private drop(slab: Slab): void {
    this.allocatedBytes -= slab.sizeBytes;
    this.unload(slab);
  }

  private forget(slab: Slab): void {
    this.spilled.delete(slab);
    this.allocatedBytes -= slab.sizeBytes;
    if (slab.offset !== undefined) this.file?.free(slab.offset);
  }

  private unload(slab: Slab): void {
    const at = this.full.indexOf(slab);
    if (at >= 0) this.full.splice(at, 1);
    this.residentBytes -= slab.sizeBytes;
    if (slab.sizeBytes === SLAB_BYTES) this.spare = slab.bytes;
    slab.bytes = undefined;
  }
}

/**
 * Returns a Buffer over the same memory. It converts strings much faster than a loop over their
 * characters.
 */
const bufferOver = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

/** Returns the bytes as text with one character for each byte. */
export const toByteString = (bytes: Uint8Array): Bytes => bufferOver(bytes).toString("latin1");
