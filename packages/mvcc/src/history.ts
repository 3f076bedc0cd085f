import type { Version } from "./version.ts";

/**
 * All versions in the order in which they were written. Watchers that start in the past read them,
 * and compaction removes the oldest ones. Invariant: (mod, sub) strictly increases.
 */
export class History {
  private items: Version[] = [];
  private head = 0;

  get length(): number {
    return this.items.length - this.head;
  }

  push(version: Version): void {
    this.items.push(version);
  }

  /** Returns the oldest version that has not been removed. */
  first(): Version | undefined {
    return this.items[this.head];
  }

  /** Removes the oldest version. */
  shift(): void {
    this.head++;
    if (this.head > 4096 && this.head * 2 > this.items.length) {
      this.items = this.items.slice(this.head);
      this.head = 0;
    }
  }

  /**
   * Returns the position of the first version with mod >= revision. It is valid until the next
   * `shift`.
   */
  seek(revision: number): number {
    let low = this.head;
    let high = this.items.length;
    while (low < high) {
      const mid = (low + high) >> 1;
      if (this.items[mid]!.mod < revision) {
        low = mid + 1;
      } else {
        high = mid;
      }
    }
    return low;
  }

  at(position: number): Version | undefined {
    return this.items[position];
  }
}
