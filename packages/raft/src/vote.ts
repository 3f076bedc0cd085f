import { becomeFollower, type Core, inLease } from "./core.ts";
import { NONE, type VoteRequest } from "./message.ts";

/**
 * Handles RequestVote and PreVote. The rules are the same in every role (paper §5.2, §5.4.1,
 * dissertation §9.6, §4.2.3).
 */
export function handleVoteRequest(core: Core, m: VoteRequest): void {
  const { id, rules } = core.settings;
  if (core.quietTicks > 0) return;
  if (m.term > core.term && inLease(core) && !m.transfer) return;

  const replyType = m.type === "vote" ? "vote-reply" : "pre-vote-reply";
  if (m.term < core.term) {
    // The rejection informs the sender of the newer term.
    core.afterPersist.push({
      type: replyType,
      from: id,
      to: m.from,
      term: core.term,
      granted: false,
    });
    return;
  }

  if (m.type === "vote" && m.term > core.term) becomeFollower(core, m.term, NONE);

  // A pre-vote is not binding, so several candidates may get one. It is only granted for a future
  // term.
  const free =
    m.type === "pre-vote"
      ? m.term > core.term
      : rules.mayVote(core.vote, m.from) && core.leader === NONE;
  const granted = free && rules.isUpToDate(m, core.log);
  if (granted && m.type === "vote") {
    core.vote = m.from;
    core.elapsedTicks = 0;
  }

  // A granted pre-vote echoes the request's term, and a rejection carries this member's own term.
  core.afterPersist.push({
    type: replyType,
    from: id,
    to: m.from,
    term: granted ? m.term : core.term,
    granted,
  });
}
