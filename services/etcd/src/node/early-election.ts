import { type Random, randomInt } from "@flotilla/base";
import type { Conf, NodeId } from "@flotilla/raft";

/**
 * Decides when a member campaigns before its election timeout expires. With
 * `--experimental-early-election`, two events allow this:
 * - The leader's process has exited: its connection broke, and reconnecting fails with
 *   ECONNREFUSED.
 * - There is no leader, but a quorum is connected. Without the flag, this only applies to the first
 *   election of a new cluster.
 *
 * Such an event only starts a pre-vote, which members ignore while they hear from their leader. So
 * a false positive is harmless, and the election timeout itself can be long enough for a busy host.
 */

/** How much longer each member waits than the one that is ranked before it. */
const STEP_MS = 30;
/** The range of the random jitter that is added to each delay. */
const SPREAD_MS = 8;
/**
 * How long an election may take: two fsyncs and two messages, after which the winner sends its
 * first message.
 */
export const ELECTION_MS = 150;

/**
 * Returns how long to wait before campaigning. The delay grows with the member's rank, so that
 * usually only one member campaigns at a time.
 * @param deadLeader the former leader, which is excluded from the ranking
 */
export function campaignDelayMs(
  self: NodeId,
  conf: Conf,
  deadLeader: NodeId,
  random: Random,
): number {
  const rank = conf.voters.filter((id) => id !== deadLeader).indexOf(self);
  return Math.max(0, rank) * STEP_MS + randomInt(random, SPREAD_MS);
}

/** Returns whether enough voters are connected to win an election. */
export function quorumConnected(self: NodeId, conf: Conf, isUp: (id: NodeId) => boolean): boolean {
  const hasQuorum = (voters: readonly NodeId[]) =>
    voters.length === 0 ||
    voters.filter((id) => id === self || isUp(id)).length * 2 > voters.length;
  // During a joint configuration change, the old voters need a quorum too.
  return hasQuorum(conf.voters) && hasQuorum(conf.outgoing);
}
