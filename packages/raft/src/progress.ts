import { assert } from "@flotilla/base";

/** The replication state of one follower (etcd's StateProbe, StateReplicate and StateSnapshot). */
export type ProgressState =
  /** The leader sends one append at a time, until it knows an index at which the logs agree. */
  | { kind: "probe"; waiting: boolean }
  /** The leader pipelines appends (dissertation §10.2.1), so `next` runs ahead of the responses. */
  | { kind: "replicate"; inflight: Inflight[]; inflightBytes: number }
  /**
   * The follower needs entries that have been compacted. Nothing is sent until the snapshot at
   * `index` has arrived or failed.
   */
  | { kind: "snapshot"; index: number };

interface Inflight {
  last: number;
  bytes: number;
}

export interface FlowLimits {
  maxInflightMessages: number;
  maxInflightBytes: number;
}

/** The leader's view of one follower, reset after each election. Invariant: 0 <= match < next. */
export class Progress {
  match = 0;
  next: number;
  sending: ProgressState = { kind: "probe", waiting: false };
  /** True if the follower has responded since the last quorum check. */
  recentlyActive = false;
  /** The newest round of reads that this member has confirmed. */
  readRound = 0;

  constructor(next: number) {
    this.next = next;
  }

  /** Returns whether flow control has paused sending to this follower. */
  blocked(limits: FlowLimits): boolean {
    switch (this.sending.kind) {
      case "probe":
        return this.sending.waiting;
      case "replicate":
        return (
          this.sending.inflight.length >= limits.maxInflightMessages ||
          this.sending.inflightBytes >= limits.maxInflightBytes
        );
      case "snapshot":
        return true;
    }
  }

  /** Records that an append up to `last` was sent. */
  sent(last: number, bytes: number): void {
    if (this.sending.kind === "replicate") {
      if (last < this.next) return;
      this.next = last + 1;
      this.sending.inflight.push({ last, bytes });
      this.sending.inflightBytes += bytes;
    } else if (this.sending.kind === "probe") {
      this.sending.waiting = true;
    }
  }

  /**
   * Records that the follower's log matches up to `index`. Returns false if this was known before.
   */
  acknowledged(index: number): boolean {
    if (this.sending.kind === "replicate") {
      const { inflight } = this.sending;
      let done = 0;
      for (const { last, bytes } of inflight) {
        if (last > index) break;
        this.sending.inflightBytes -= bytes;
        done++;
      }
      if (done > 0) inflight.splice(0, done);
    }
    this.next = Math.max(this.next, index + 1);
    if (index <= this.match) {
      if (this.sending.kind === "probe") this.sending.waiting = false;
      return false;
    }
    this.match = index;
    if (this.sending.kind === "probe") {
      this.replicate();
    } else if (this.sending.kind === "snapshot" && this.match >= this.sending.index) {
      this.replicate();
    }
    this.check();
    return true;
  }

  /**
   * Handles a heartbeat response that arrives while appends are unacknowledged. They may have been
   * lost, so one more may be sent. If it is rejected, the leader probes again.
   */
  alive(): void {
    if (this.sending.kind === "probe") this.sending.waiting = false;
    if (this.sending.kind !== "replicate") return;
    const first = this.sending.inflight.shift();
    if (first) this.sending.inflightBytes -= first.bytes;
  }

  /**
   * Records that the follower has rejected an append after index `rejected`. Its log may match up
   * to `hint`. Returns false if the response is stale.
   */
  rejected(rejected: number, hint: number): boolean {
    if (this.sending.kind === "replicate") {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      this.probe();
      return true;
    }
    if (this.sending.kind === "snapshot" || this.next - 1 !== rejected) return false;
    this.next = Math.max(this.match + 1, Math.min(rejected, hint + 1));
    this.sending = { kind: "probe", waiting: false };
    return true;
  }

  probe(): void {
    if (this.sending.kind === "snapshot") {
      this.next = Math.max(this.match + 1, this.sending.index + 1);
    } else {
      this.next = this.match + 1;
    }
    this.sending = { kind: "probe", waiting: false };
    this.check();
  }

  waitForSnapshot(index: number): void {
    this.sending = { kind: "snapshot", index };
  }

  /**
   * Records that a snapshot could not be delivered. Probing resumes from the last index that is
   * known to match.
   */
  snapshotFailed(): void {
    this.sending = { kind: "probe", waiting: false };
    this.next = this.match + 1;
  }

  private replicate(): void {
    this.sending = { kind: "replicate", inflight: [], inflightBytes: 0 };
    this.next = this.match + 1;
  }

  private check(): void {
    assert(
      this.match >= 0 && this.match < this.next,
      `progress: match ${this.match}, next ${this.next}`,
    );
  }
}
