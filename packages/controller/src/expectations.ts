import type { Clock } from "@flotilla/base";

/**
 * After this time an expected event counts as lost, and the controller reconciles again (upstream's
 * ExpectationsTimeout).
 */
const TIMEOUT_MS = 5 * 60_000;

interface Expected {
  creations: number;
  deletions: Set<string>;
  atMs: number;
}

/**
 * Remembers which creations and deletions a controller has requested but not yet seen in its cache.
 * Without this, a ReplicaSet whose cache is stale would create its pods twice.
 * Invariants: counts are never negative, and a key without open expectations has no entry.
 */
export class ControllerExpectations {
  private readonly clock: Clock;
  private readonly entries = new Map<string, Expected>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Returns true if the cache shows everything that was requested, or if the timeout has passed.
   */
  satisfied(key: string): boolean {
    const entry = this.entries.get(key);
    return !entry || this.clock.monotonic() - entry.atMs > TIMEOUT_MS;
  }

  expectCreations(key: string, count: number): void {
    if (count > 0) this.entry(key).creations += count;
  }

  /**
   * Records that these objects are about to be deleted. `ids` identify the objects, since each
   * deletion causes two events: first deletionTimestamp is set, then the object disappears.
   */
  expectDeletions(key: string, ids: string[]): void {
    for (const id of ids) this.entry(key).deletions.add(id);
  }

  /**
   * Records that an expected creation was observed. Must also be called for a creation that failed,
   * because no event will ever come for it.
   */
  creationObserved(key: string): void {
    const entry = this.entries.get(key);
    if (!entry) return;
    entry.creations = Math.max(0, entry.creations - 1);
    this.deleteIfFulfilled(key, entry);
  }

  deletionObserved(key: string, id: string): void {
    const entry = this.entries.get(key);
    if (entry?.deletions.delete(id)) this.deleteIfFulfilled(key, entry);
  }

  forget(key: string): void {
    this.entries.delete(key);
  }

  private entry(key: string): Expected {
    let entry = this.entries.get(key);
    if (!entry || this.clock.monotonic() - entry.atMs > TIMEOUT_MS) {
      entry = { creations: 0, deletions: new Set(), atMs: 0 };
      this.entries.set(key, entry);
    }
    entry.atMs = this.clock.monotonic();
    return entry;
  }

  private deleteIfFulfilled(key: string, entry: Expected): void {
    if (entry.creations === 0 && entry.deletions.size === 0) this.entries.delete(key);
  }
}
