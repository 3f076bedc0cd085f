import type { Bytes } from "./types.ts";
import type { Version } from "./version.ts";

const MAX_LEAF_KEYS = 64;
/** A leaf with fewer keys is merged with the next one if both together fill at most half a leaf. */
const MIN_LEAF_KEYS = 16;

/** A leaf of the index. `heads` has the newest version of each of the `keys`. */
interface Leaf {
  readonly keys: Bytes[];
  readonly heads: Version[];
}

/**
 * An ordered map from each key to its newest version.
 *
 * Keys are kept in leaves of up to 64, and the leaves in one sorted array, so a lookup is two
 * binary searches. Inserting a leaf shifts all later leaves, but few new keys need one.
 *
 *     leaves   [a b d]  [f g]  [k m n p]          find("g") → leaf 1, slot 1
 *
 * A write looks up its key first, so the position of the last lookup is cached. This also speeds up
 * keys that are inserted in order, as from a snapshot. Invariants:
 * 1. No leaf is empty, except for the only leaf of an empty index.
 * 2. All keys of a leaf are less than those of the next leaf.
 * 3. `sought` is at (`leaf`, `slot`), or would be inserted there.
 *
 * The index must not be modified during iteration.
 */
export class KeyIndex {
  size = 0;
  private readonly leaves: Leaf[] = [{ keys: [], heads: [] }];
  /** The key of the last lookup, or undefined if its position may have changed since. */
  private sought: Bytes | undefined;
  private leaf = 0;
  private slot = 0;
  private exists = false;
  /**
   * Whether the last write was at the end of its leaf. Then the next key is probably the following
   * one.
   */
  private atEnd = false;

  get(key: Bytes): Version | undefined {
    return this.find(key) ? this.currentLeaf.heads[this.slot] : undefined;
  }

  set(key: Bytes, head: Version): void {
    if (!this.find(key)) {
      this.insert(key, head);
    } else {
      this.currentLeaf.heads[this.slot] = head;
    }
    this.atEnd = this.slot === this.currentLeaf.keys.length - 1;
  }

  delete(key: Bytes): void {
    if (!this.find(key)) return;
    const { keys, heads } = this.currentLeaf;
    keys.splice(this.slot, 1);
    heads.splice(this.slot, 1);
    this.size--;
    this.sought = undefined;
    this.atEnd = false;
    if (keys.length < MIN_LEAF_KEYS) this.shrink(this.leaf);
  }

  /**
   * Calls `visit` for every key from `from` on that is less than `end`, until it returns true.
   * Without an end there is no limit.
   */
  forRange(
    from: Bytes,
    end: Bytes | undefined,
    visit: (head: Version) => boolean | undefined,
  ): void {
    this.find(from);
    let at = this.slot;
    for (let leaf = this.leaf; leaf < this.leaves.length; leaf++, at = 0) {
      const { keys, heads } = this.leafAt(leaf);
      // Most leaves are in the range as a whole, so their keys needn't be compared.
      const isContained = keys.length === 0 || end === undefined || keys[keys.length - 1]! < end;
      const to = isContained ? keys.length : lowerBound(keys, end);
      for (; at < to; at++) if (visit(heads[at]!)) return;
      if (!isContained) return;
    }
  }

  /** Yields the newest version of every key after `key`, or of all keys. */
  *after(key: Bytes | undefined): Generator<Version> {
    const isFound = key !== undefined && this.find(key);
    let at = key === undefined ? 0 : this.slot + (isFound ? 1 : 0);
    for (let leaf = key === undefined ? 0 : this.leaf; leaf < this.leaves.length; leaf++, at = 0) {
      const { heads } = this.leafAt(leaf);
      for (; at < heads.length; at++) yield heads[at]!;
    }
  }

  /** Sets `leaf` and `slot`. Returns whether the key exists. */
  private find(key: Bytes): boolean {
    if (key === this.sought) return this.exists;
    this.sought = key;
    this.atEnd &&= this.isNext(key);
    if (this.atEnd) return this.exists;
    const { leaves } = this;
    // The key belongs into the last leaf that doesn't begin with a greater key, or into the first
    // leaf.
    let low = 1;
    let high = leaves.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (key < this.leafAt(middle).keys[0]!) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    this.leaf = low - 1;
    const { keys } = this.currentLeaf;
    this.slot = lowerBound(keys, key);
    this.exists = this.slot < keys.length && keys[this.slot] === key;
    return this.exists;
  }

  /**
   * Returns whether the key is the last one of the current leaf or directly follows it, and if so
   * sets `slot`.
   */
  private isNext(key: Bytes): boolean {
    const { keys } = this.currentLeaf;
    const last = keys[keys.length - 1]!;
    this.exists = key === last;
    this.slot = this.exists ? keys.length - 1 : keys.length;
    if (this.exists) return true;
    return (
      key > last &&
      (this.leaf === this.leaves.length - 1 || key < this.leafAt(this.leaf + 1).keys[0]!)
    );
  }

  /** The leaf that the last search ended in. */
  private get currentLeaf(): Leaf {
    return this.leafAt(this.leaf);
  }

  private leafAt(index: number): Leaf {
    return this.leaves[index]!;
  }

  /** Inserts a key at the position that `find` has set. */
  private insert(key: Bytes, head: Version): void {
    if (this.currentLeaf.keys.length === MAX_LEAF_KEYS) this.split();
    const { keys, heads } = this.currentLeaf;
    if (this.slot === keys.length) {
      keys.push(key);
      heads.push(head);
    } else {
      keys.splice(this.slot, 0, key);
      heads.splice(this.slot, 0, head);
    }
    this.exists = true;
    this.size++;
  }

  /** Splits the current leaf. The current position may be in the new leaf afterwards. */
  private split(): void {
    const { keys, heads } = this.currentLeaf;
    // If keys come in their order, the full leaf stays full, and the next one begins with the new
    // key.
    const from = this.slot === MAX_LEAF_KEYS ? MAX_LEAF_KEYS : MAX_LEAF_KEYS / 2;
    this.leaves.splice(this.leaf + 1, 0, { keys: keys.splice(from), heads: heads.splice(from) });
    if (this.slot < from) return;
    this.leaf++;
    this.slot -= from;
  }

  /** Removes an empty leaf, or merges a small one with the next. */
  private shrink(at: number): void {
    const { leaves } = this;
    const { keys, heads } = this.leafAt(at);
    const next = leaves[at + 1];
    if (keys.length === 0 && leaves.length > 1) {
      leaves.splice(at, 1);
    } else if (next && keys.length + next.keys.length <= MAX_LEAF_KEYS / 2) {
      keys.push(...next.keys);
      heads.push(...next.heads);
      leaves.splice(at + 1, 1);
    }
  }
}

/** Returns the position of the first key that isn't less than `key`. */
function lowerBound(keys: readonly Bytes[], key: Bytes): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle]! < key) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
