import type { Conf, NodeId } from "./message.ts";

/**
 * The result of a vote. In a joint configuration, every decision needs a majority of both the
 * incoming and the outgoing voters (paper §6).
 */

export type Tally = "won" | "lost" | "pending";

/** Returns the highest index that a quorum of the voters has reached. */
export function committedIndex(conf: Conf, getMatchIndex: (id: NodeId) => number): number {
  const incoming = majorityIndex(conf.voters, getMatchIndex);
  return conf.outgoing.length === 0
    ? incoming
    : Math.min(incoming, majorityIndex(conf.outgoing, getMatchIndex));
}

/** Counts the votes. `findVote` returns undefined for a member that has not responded. */
export function tally(conf: Conf, findVote: (id: NodeId) => boolean | undefined): Tally {
  const incoming = tallyOne(conf.voters, findVote);
  if (conf.outgoing.length === 0) return incoming;
  const outgoing = tallyOne(conf.outgoing, findVote);
  if (incoming === "lost" || outgoing === "lost") return "lost";
  return incoming === "won" && outgoing === "won" ? "won" : "pending";
}

export function isVoter(conf: Conf, id: NodeId): boolean {
  return conf.voters.includes(id) || conf.outgoing.includes(id);
}

/** Returns all members that get the log: the voters of both configurations and the learners. */
export function allMembers(conf: Conf): NodeId[] {
  return [
    ...new Set([...conf.voters, ...conf.outgoing, ...conf.learners, ...conf.learnersNext]),
  ].sort((a, b) => a - b);
}

function majorityIndex(voters: readonly NodeId[], getMatchIndex: (id: NodeId) => number): number {
  // An empty configuration imposes no constraint.
  if (voters.length === 0) return Number.MAX_SAFE_INTEGER;
  const matches = voters.map(getMatchIndex).sort((a, b) => b - a);
  return matches[voters.length >> 1]!;
}

function tallyOne(voters: readonly NodeId[], findVote: (id: NodeId) => boolean | undefined): Tally {
  if (voters.length === 0) return "won";
  const needed = (voters.length >> 1) + 1;
  let yes = 0;
  let missing = 0;
  for (const id of voters) {
    const vote = findVote(id);
    if (vote === undefined) {
      missing++;
    } else if (vote) {
      yes++;
    }
  }
  if (yes >= needed) return "won";
  return yes + missing >= needed ? "pending" : "lost";
}
