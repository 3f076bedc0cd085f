import type { LiveTable, RaftRecord } from "@flotilla/recording";

/** Reports the records of the etcd members' Raft traces, each of them once. */
export class RaftTraces {
  private readonly live: LiveTable;
  private readonly sinceMs: number;
  private readonly sequences = new Map<string, number>();

  /** @param sinceMs older records are ignored, because an earlier observer has reported them */
  constructor(live: LiveTable, sinceMs: number) {
    this.live = live;
    this.sinceMs = sinceMs;
  }

  /**
   * The sequence number after which this member's records are new. Sequence numbers are at least
   * their time in Unix microseconds.
   */
  position(node: string): number {
    return this.sequences.get(node) ?? Math.floor(this.sinceMs) * 1000 - 1;
  }

  report(node: string, { trace, voters }: { trace: RaftRecord[]; voters: string[] }): void {
    const last = trace.at(-1);
    if (!last) return;
    this.sequences.set(node, last.sequence);
    this.live.report({
      type: "raft-traced",
      at: Math.floor(last.sequence / 1000),
      member: `member/${node}`,
      voters,
      records: trace,
    });
  }
}
