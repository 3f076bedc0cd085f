import type { NodeId, RawNode } from "@flotilla/raft";

/**
 * Detects a leader with a stalled disk: a quorum of the other members has persisted entries that
 * are still not durable here. The leader should then transfer leadership.
 *
 * Such a cluster still commits and serves its clients. But the leader accepts all new proposals, so
 * its unstable log would grow without bound, whereas a follower with a slow disk is throttled by
 * flow control. If most disks are slow, the leader stays, because no other member would do better.
 */
export class DiskStallDetector {
  private readonly stallMs: number;
  private persisted = 0;
  private sinceMs = 0;

  /** @param stallMs how long the disk may make no progress */
  constructor(stallMs: number) {
    this.stallMs = stallMs;
  }

  /**
   * Called regularly. Returns true if the leader should step down now, but at most once every
   * `stallMs`.
   */
  check(nowMs: number, { role, log }: Pick<RawNode, "role" | "log">): boolean {
    const waits = role === "leader" && log.committed > log.persisted;
    if (!waits || log.persisted !== this.persisted) {
      this.persisted = log.persisted;
      this.sinceMs = nowMs;
      return false;
    }
    if (nowMs - this.sinceMs < this.stallMs) return false;
    this.sinceMs = nowMs;
    return true;
  }
}

/**
 * Returns the recently active voter with the longest log. Returns undefined if there is none or
 * this member isn't the leader.
 */
export function successor({
  progress,
  conf,
  leader,
}: Pick<RawNode, "progress" | "conf" | "leader">): NodeId | undefined {
  const candidates = [...(progress ?? [])].filter(
    ([id, p]) => id !== leader && p.recentlyActive && conf.voters.includes(id),
  );
  return candidates.sort(([, a], [, b]) => b.match - a.match)[0]?.[0];
}
