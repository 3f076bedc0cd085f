import type { Bytes } from "./types.ts";
import { type Slab, toByteString, type Values } from "./values.ts";

const EMPTY = new Uint8Array(0);

/** The contents of a version. */
export interface VersionFields {
  readonly key: Bytes;
  readonly value: Bytes | Uint8Array;
  /**
   * The revision of the transaction that wrote this version, and the version's position among the
   * writes of that transaction.
   */
  readonly mod: number;
  readonly sub: number;
  readonly create: number;
  /** 1 for a new key, and one more for each further version. 0 means a tombstone. */
  readonly version: number;
  /** The lease's id in decimal, or "0" if there is none. */
  readonly lease: string;
}

/**
 * One version of a key. Deleting a key adds a version that is a tombstone. Each version links to
 * the previous one. The value is stored in a slab (`values.ts`).
 */
export class Version implements VersionFields {
  readonly key: Bytes;
  readonly mod: number;
  readonly sub: number;
  readonly create: number;
  readonly version: number;
  readonly lease: string;
  /** Length of the value, in bytes. */
  readonly size: number;
  /** The previous version, until a compaction removes it. */
  prev: Version | undefined;
  private slab: Slab;
  private at: number;

  constructor(values: Values, fields: VersionFields, prev: Version | undefined) {
    this.key = fields.key;
    this.mod = fields.mod;
    this.sub = fields.sub;
    this.create = fields.create;
    this.version = fields.version;
    this.lease = fields.lease;
    this.size = fields.value.length;
    this.prev = prev;
    this.slab = values.append(fields.value);
    this.at = this.slab.usedBytes - this.size;
  }

  /**
   * Returns a view of the value. It must be used immediately, because the next write may move the
   * value.
   */
  bytes(): Uint8Array {
    return this.size === 0 ? EMPTY : this.slab.owner.read(this.slab, this.at, this.size);
  }

  get value(): Bytes {
    return toByteString(this.bytes());
  }

  /** Releases the value, which must not be read afterwards. */
  release(): void {
    if (this.size > 0) this.slab.owner.release(this.slab, this.size);
  }

  /** Moves the value to another slab if its current one is sparse. */
  defragment(): void {
    const { slab } = this;
    if (this.size === 0 || !slab.owner.isSparse(slab)) return;
    const to = slab.owner.append(this.bytes());
    slab.owner.release(slab, this.size);
    this.slab = to;
    this.at = to.usedBytes - this.size;
  }
}

export const isTombstone = (v: { readonly version: number }) => v.version === 0;
