import { assert } from "@flotilla/base";
import { becomeFollower, type Core, type LeaderRole, resetElection } from "./core.ts";
import { ForwardedProposals } from "./forwarded-proposals.ts";
import { type AppendReply, type Message, NONE, type NodeId, type Proposal } from "./message.ts";
import { Progress } from "./progress.ts";
import { allMembers, committedIndex, isVoter, tally } from "./quorum.ts";
import { ReadQueue } from "./read-index.ts";
import { ReadLease } from "./read-lease.ts";
import { broadcast, sendAppend, sendHeartbeats } from "./replication.ts";
import { maybeSendTimeoutNow } from "./transfer.ts";

export function becomeLeader(core: Core): void {
  const { id } = core.settings;
  assert(core.role.kind === "candidate", "only a candidate becomes leader");

  const progress = new Map<NodeId, Progress>();
  for (const member of allMembers(core.conf)) {
    progress.set(member, new Progress(core.log.lastIndex + 1));
  }

  core.role = {
    kind: "leader",
    progress,
    reads: new ReadQueue(),
    lease: core.settings.leaseReads
      ? new ReadLease(core.settings.rules.leaseTicks(core.settings.electionTicks))
      : undefined,
    forwarded: new ForwardedProposals(),
    // The log may contain a membership change that hasn't been applied, so no new one may be
    // proposed before the whole log has been applied.
    pendingConfIndex: core.log.lastIndex,
    transfer: undefined,
    broadcastDue: false,
  };
  core.leader = id;
  core.leaderSuspected = false;
  resetElection(core);

  // This empty entry lets the leader find out which entries are committed (dissertation §6.4, paper
  // §8).
  appendProposals(core, core.role, [{ kind: "normal", data: new Uint8Array(0) }]);
}

export function appendProposals(
  core: Core,
  role: LeaderRole,
  proposals: readonly Proposal[],
): void {
  for (const { kind, data } of proposals) {
    const index = core.log.lastIndex + 1;
    if (kind === "conf") role.pendingConfIndex = index;
    core.log.append({ index, term: core.term, kind, data });
  }
  role.broadcastDue = true;
}

/**
 * Appends proposals that followers forwarded. Drops membership changes while another one is
 * pending.
 */
function appendForwarded(core: Core, role: LeaderRole, proposals: readonly Proposal[]): void {
  for (const p of proposals) {
    if (p.kind !== "conf" || mayProposeConf(core, role)) appendProposals(core, role, [p]);
  }
  role.broadcastDue = true;
}

/** Aborts the transfer, and appends the proposals that were held during it. */
function abortTransfer(core: Core, role: LeaderRole): void {
  const held = role.transfer?.held ?? [];
  role.transfer = undefined;
  appendForwarded(core, role, held);
}

/**
 * Returns whether the leader may propose a membership change. Only one may be in progress, so the
 * last one must have been applied (dissertation §4.1).
 */
export function mayProposeConf(core: Core, role: LeaderRole): boolean {
  return role.pendingConfIndex <= core.log.applied;
}

export function stepLeader(core: Core, role: LeaderRole, m: Message): void {
  const progress = role.progress.get(m.from);
  if (progress) progress.recentlyActive = true;

  switch (m.type) {
    case "append-reply":
      if (progress) handleAppendReply(core, role, m, progress);
      return;
    case "heartbeat-reply":
      if (!progress) return;
      progress.readRound = Math.max(progress.readRound, m.readRound);
      // The leader retries indefinitely whatever may have been lost (paper §5.3).
      if (progress.match < core.log.lastIndex) {
        if (progress.blocked(core.settings.flow)) progress.alive();
        sendAppend(core, m.from, progress, { evenEmpty: true });
      }
      confirmReads(core, role);
      return;
    case "read":
      requestRead(core, role, m.id, m.from);
      return;
    case "propose":
      // A batch of forwarded proposals is valid for one term only. So two leaders can never append
      // the same batch, and neither can one leader twice.
      if (!role.forwarded.take(m.from, m.id)) return;
      if (role.transfer) {
        role.transfer.held.push(...m.proposals);
      } else {
        appendForwarded(core, role, m.proposals);
      }
      return;
    default:
      return;
  }
}

function handleAppendReply(core: Core, role: LeaderRole, m: AppendReply, progress: Progress): void {
  if (m.rejected) {
    // Up to this index, the follower's log has no term above hintTerm, so the next attempt must not
    // have one either (paper §5.3).
    const hint = m.hintTerm > 0 ? core.log.lastNotAbove(m.hintIndex, m.hintTerm) : m.hintIndex;
    if (progress.rejected(m.index, hint)) sendAppend(core, m.from, progress, { evenEmpty: true });
    return;
  }
  const wasBlocked = progress.blocked(core.settings.flow);
  if (!progress.acknowledged(m.index)) return;
  maybeCommit(core, role);
  if (wasBlocked || progress.next <= core.log.lastIndex) {
    sendAppend(core, m.from, progress, { evenEmpty: false });
  }
  if (role.transfer?.to === m.from) maybeSendTimeoutNow(core, role, m.from);
}

/**
 * Records that more of the leader's own log is durable. It counts like a follower's acknowledgment.
 */
export function acknowledgeSelf(core: Core, role: LeaderRole): void {
  const selfProgress = role.progress.get(core.settings.id);
  if (selfProgress?.acknowledged(Math.min(core.log.persisted, core.log.lastIndex))) {
    maybeCommit(core, role);
  }
}

/**
 * Commits the entries that a quorum has stored, if the last one is of this term (paper §5.3,
 * §5.4.2). Returns whether the commit index advanced.
 */
export function maybeCommit(core: Core, role: LeaderRole): boolean {
  const { log } = core;
  const index = committedIndex(core.conf, (id) => role.progress.get(id)?.match ?? 0);
  if (index <= log.committed) return false;
  const term = log.termAt(index);
  if (term === undefined || !core.settings.rules.mayCommit(term, core.term)) return false;
  log.commitTo(index);
  role.broadcastDue = true;
  for (const { id, from } of role.reads.takeHeld()) requestRead(core, role, id, from);
  return true;
}

/** Handles a ReadIndex request (dissertation §6.4). */
export function requestRead(core: Core, role: LeaderRole, id: number, from: NodeId): void {
  if (!core.settings.rules.mayServeReads(core.log.termAt(core.log.committed), core.term)) {
    role.reads.hold(id, from);
    return;
  }
  if (role.lease?.holds) return respondToRead(core, { id, from, index: core.log.committed });
  role.reads.add(id, from, core.log.committed);
}

export function confirmReads(core: Core, role: LeaderRole): void {
  const { id } = core.settings;
  const rounds = committedIndex(core.conf, (m) =>
    m === id ? role.reads.round : (role.progress.get(m)?.readRound ?? 0),
  );
  role.lease?.confirmed(rounds);
  for (const read of role.reads.confirm(rounds)) respondToRead(core, read);
}

function respondToRead(
  core: Core,
  { id, from, index }: { id: number; from: NodeId; index: number },
): void {
  const self = core.settings.id;
  if (from === self) {
    core.reads.push({ id, index });
  } else {
    core.messages.push({ type: "read-reply", from: self, to: from, term: core.term, id, index });
  }
}

export function tickLeader(core: Core, role: LeaderRole): void {
  role.lease?.tick();
  core.heartbeatTicks++;
  core.elapsedTicks++;
  if (core.elapsedTicks >= core.settings.electionTicks) {
    core.elapsedTicks = 0;
    // CheckQuorum: a leader that cannot reach a quorum steps down (dissertation §6.2). A removed
    // leader doesn't, because it may be the only member that knows its removal is committed, and
    // the others might otherwise need its vote.
    if (!quorumActive(core, role) && isVoter(core.conf, core.settings.id)) {
      becomeFollower(core, core.term, NONE);
      return;
    }
  }
  if (role.transfer && ++role.transfer.waitedTicks >= core.settings.electionTicks) {
    abortTransfer(core, role);
  }
  if (core.heartbeatTicks >= core.settings.heartbeatTicks) {
    core.heartbeatTicks = 0;
    sendHeartbeats(core, role);
  }
}

function quorumActive(core: Core, role: LeaderRole): boolean {
  const active = tally(
    core.conf,
    (id) => id === core.settings.id || (role.progress.get(id)?.recentlyActive ?? false),
  );
  for (const p of role.progress.values()) p.recentlyActive = false;
  return active === "won";
}

/**
 * Sends everything that has become due since the last Ready, so that proposals are batched into one
 * round.
 */
export function flushLeader(core: Core, role: LeaderRole): void {
  if (role.reads.due) {
    role.reads.due = false;
    sendHeartbeats(core, role);
    confirmReads(core, role);
  }
  if (role.broadcastDue) {
    role.broadcastDue = false;
    broadcast(core, role);
  }
}

/** Forgets removed members and starts to replicate to new ones, after a membership change. */
export function adoptConf(core: Core, role: LeaderRole): void {
  const members = allMembers(core.conf);
  for (const id of role.progress.keys()) if (!members.includes(id)) role.progress.delete(id);
  for (const id of members) {
    if (role.progress.has(id)) continue;
    const progress = new Progress(core.log.lastIndex + 1);
    // A new member must not fail CheckQuorum before it could respond.
    progress.recentlyActive = true;
    role.progress.set(id, progress);
  }
  if (role.transfer && !isVoter(core.conf, role.transfer.to)) abortTransfer(core, role);
  role.lease?.drop();
  maybeCommit(core, role);
  role.broadcastDue = true;
}
