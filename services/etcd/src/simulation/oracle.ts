import type { WatchedEvent } from "@flotilla/checkers";
import { isTombstone, type Store, type Version } from "@flotilla/mvcc";
import { ViolationError } from "@flotilla/raft/testing/checker.ts";
import type { Simulator } from "../virtual/simulator.ts";

/**
 * The reference history of all revisions. The first member that writes a revision defines its
 * contents, and all others must write the same, even if they got it in a snapshot (the "state
 * machine safety" of Raft, for keys and revisions).
 */
export class Oracle {
  /** The versions of each revision, in the order in which the transaction wrote them. */
  private readonly revisions: Version[][] = [[], []];
  private readonly events: WatchedEvent[] = [];
  private readonly seen = new WeakMap<Store, number>();
  /** When the first member wrote each revision. */
  readonly writtenAtMs: number[] = [0, 0];
  private readonly simulator: Pick<Simulator, "nowMs">;

  constructor(simulator: Pick<Simulator, "nowMs">) {
    this.simulator = simulator;
  }

  /**
   * Checks what this store has written since the last call. Called after every step of the
   * simulation.
   * @throws ViolationError
   */
  observe(member: string, store: Store): void {
    const from = this.seen.get(store) ?? 0;
    if (store.revision === from) return;
    this.seen.set(store, store.revision);
    const { history } = store;
    for (let at = history.seek(from + 1), v = history.at(at); v;) {
      const versions: Version[] = [];
      for (const { mod } = v; v?.mod === mod; v = history.at(++at)) versions.push(v);
      this.record(member, versions);
    }
  }

  get history(): readonly WatchedEvent[] {
    return this.events;
  }

  get revision(): number {
    return this.revisions.length - 1;
  }

  private record(member: string, versions: readonly Version[]): void {
    const { mod } = versions[0]!;
    const known = this.revisions[mod];
    if (!known) {
      if (mod !== this.revisions.length) {
        throw new ViolationError(`${member} writes revision ${mod} after ${this.revision}`);
      }
      this.revisions.push([...versions]);
      this.writtenAtMs.push(this.simulator.nowMs);
      for (const v of versions) this.events.push(toWatchedEvent(v));
      return;
    }
    // A snapshot of a compacted store contains only the versions that are still visible, so the
    // revision may be incomplete here.
    for (const v of versions) {
      const first = known.find((k) => k.key === v.key);
      if (!first || !sameVersion(first, v)) {
        throw new ViolationError(
          `${member} has another revision ${mod} of ${v.key}: ${show(v)}, not ${first && show(first)}`,
        );
      }
    }
  }
}

const sameVersion = (a: Version, b: Version) =>
  a.sub === b.sub &&
  a.create === b.create &&
  a.version === b.version &&
  a.lease === b.lease &&
  a.size === b.size &&
  Buffer.compare(a.bytes(), b.bytes()) === 0;

const show = (v: Version) =>
  `${v.value || "(deleted)"} created ${v.create} version ${v.version} lease ${v.lease}`;

function toWatchedEvent(v: Version): WatchedEvent {
  const prev = v.prev && !isTombstone(v.prev) ? v.prev.value : null;
  return isTombstone(v)
    ? { type: "delete", key: v.key, mod: v.mod, prev }
    : { type: "put", key: v.key, value: v.value, mod: v.mod, prev };
}
