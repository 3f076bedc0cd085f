import type { NodeId, RawNode } from "@flotilla/raft";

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
