import { type Random, randomInt } from "@flotilla/base";
import type { AuxiliaryWrite, EtcdStore } from "../storage/etcd-store.ts";
import { type AllocationRecords, claimIn, releaseIn } from "./allocation-records.ts";

/** A number that was chosen for a Service, and the record to write together with it. */
export interface Choice<T> {
  chosen: T;
  claim: AuxiliaryWrite;
}

/**
 * Chooses numbers, which stand for addresses or ports. They are only taken when their records are
 * written (see allocation-records.ts).
 */
export class Allocator {
  private readonly store: Pick<EtcdStore, "cache" | "read" | "waitUntilFresh">;
  private readonly random: Random;
  private readonly records: AllocationRecords;
  private readonly first: number;
  private readonly last: number;
  /**
   * The first number for automatic allocation. Lower ones are used last, so that users can choose
   * them explicitly (KEP-3070).
   */
  private readonly dynamicFirst: number;

  constructor(
    store: Pick<EtcdStore, "cache" | "read" | "waitUntilFresh">,
    random: Random,
    records: AllocationRecords,
    range: { first: number; last: number; reserved: number },
  ) {
    this.store = store;
    this.random = random;
    this.records = records;
    this.first = range.first;
    this.last = range.last;
    this.dynamicFirst = Math.min(range.first + range.reserved, range.last);
  }

  includes(number: number): boolean {
    return number >= this.first && number <= this.last;
  }

  get range(): string {
    return `${this.first}-${this.last}`;
  }

  /** Returns whether the number is unallocated according to the cache. */
  isFree(number: number): boolean {
    return this.store.cache(this.records.resource).get(this.records.key(number)) === undefined;
  }

  /**
   * Returns the record that allocates a specific number to the owner, or "taken" if it has another
   * owner.
   */
  claim(number: number, owner: string): Promise<AuxiliaryWrite | "taken"> {
    return claimIn(this.store, this.records, number, owner);
  }

  /**
   * Chooses any free number. Returns undefined if the range is full.
   * @param others what the Service gets in the same write, so that it doesn't get a number twice
   */
  async claimAny(
    owner: string,
    others: readonly AuxiliaryWrite[],
  ): Promise<Choice<number> | undefined> {
    let chosen = this.choose(others);
    if (chosen === undefined) {
      // Numbers may have been released that the cache doesn't reflect yet.
      await this.store.waitUntilFresh();
      chosen = this.choose(others);
    }
    if (chosen === undefined) return undefined;
    return {
      chosen,
      claim: {
        key: this.records.key(chosen),
        revision: 0,
        value: this.records.record(chosen, owner),
      },
    };
  }

  /** Returns the change that releases a number, or undefined if the owner doesn't hold it. */
  release(number: number, owner: string): Promise<AuxiliaryWrite | undefined> {
    return releaseIn(this.store, this.records, this.records.key(number), owner);
  }

  private choose(others: readonly AuxiliaryWrite[]): number | undefined {
    const taken = new Set(others.map(({ key }) => key));
    for (const [low, high] of [
      [this.dynamicFirst, this.last],
      [this.first, this.dynamicFirst - 1],
    ] as const) {
      const size = high - low + 1;
      if (size <= 0) continue;
      const start = randomInt(this.random, size);
      for (let i = 0; i < size; i++) {
        const candidate = low + ((start + i) % size);
        if (this.isFree(candidate) && !taken.has(this.records.key(candidate))) return candidate;
      }
    }
    return undefined;
  }
}
