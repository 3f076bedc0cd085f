import { deleteOldest, type Random, randomInt } from "@flotilla/base";
import type { NodeId } from "./message.ts";

/** How many ids below the highest one are remembered. Older ids count as duplicates. */
const WINDOW = 4096;
/** How many series of ids are remembered. A follower begins a new series each time it starts. */
const MAX_SERIES = 64;
const SERIES_SIZE = 2 ** 32;

/**
 * Deduplicates the proposal batches that followers forward, so that a batch that the network
 * duplicates is appended only once. A batch is valid for one term and thus one leader, so this
 * state is dropped when the leader steps down.
 */
export class ForwardedProposals {
  private readonly series = new Map<string, { highest: number; seen: Set<number> }>();

  /** The number of ids that are remembered, across all series. */
  get size(): number {
    return [...this.series.values()].reduce((sum, { seen }) => sum + seen.size, 0);
  }

  /** Returns true for a new batch, and false for a duplicate. */
  take(from: NodeId, id: number): boolean {
    const window = this.getWindow(`${from} ${Math.floor(id / SERIES_SIZE)}`);
    if (id <= window.highest - WINDOW || window.seen.has(id)) return false;
    window.seen.add(id);
    window.highest = Math.max(window.highest, id);
    if (window.seen.size > WINDOW) {
      for (const old of window.seen) if (old <= window.highest - WINDOW) window.seen.delete(old);
    }
    return true;
  }

  private getWindow(name: string): { highest: number; seen: Set<number> } {
    const known = this.series.get(name);
    if (known) return known;
    if (this.series.size >= MAX_SERIES) deleteOldest(this.series);
    const window = { highest: 0, seen: new Set<number>() };
    this.series.set(name, window);
    return window;
  }
}

/**
 * Creates a follower's ids for the batches that it forwards. All are different, even after a
 * restart in the same term.
 */
export class ForwardedIds {
  private last: number | undefined;
  private readonly boot: number | undefined;
  private readonly random: Random;

  constructor(boot: number | undefined, random: Random) {
    this.boot = boot;
    this.random = random;
  }

  next(): number {
    this.last ??= (this.boot ?? randomInt(this.random, 2 ** 20)) * SERIES_SIZE;
    return ++this.last;
  }
}
