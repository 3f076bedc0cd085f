import { assert } from "@flotilla/base";
import { campaign, stepCandidate } from "./candidate.ts";
import { applyChange, type ConfChange } from "./conf-change.ts";
import { becomeFollower, type Core, mayCampaign } from "./core.ts";
import { stepFollower } from "./follower.ts";
import { ForwardedIds } from "./forwarded-proposals.ts";
import {
  acknowledgeSelf,
  adoptConf,
  appendProposals,
  flushLeader,
  mayProposeConf,
  requestRead,
  stepLeader,
  tickLeader,
} from "./leader.ts";
import { RaftLog } from "./log.ts";
import {
  type Conf,
  type HardState,
  type Message,
  NONE,
  type NodeId,
  type Proposal,
  type SnapshotMeta,
} from "./message.ts";
import type { NodeOptions } from "./node-options.ts";
import type { Progress } from "./progress.ts";
import type { Ready, Status } from "./ready.ts";
import { RULES } from "./rules.ts";
import { startTransfer } from "./transfer.ts";
import { handleVoteRequest } from "./vote.ts";

/**
 * The outcome of a proposal: appended locally, forwarded to the leader, or dropped. The caller can
 * retry a dropped proposal.
 */
export type Proposed = "appended" | "forwarded" | "no-leader" | "busy";

/**
 * One member of a Raft group. It takes messages and ticks, and returns Readys. It uses no clock,
 * disk or network, and behaves the same for the same inputs.
 */
export class RawNode {
  private readonly core: Core;
  private readonly maxApplyPerReady: number;
  private lastHardState: HardState;
  private pendingSnapshot: SnapshotMeta | undefined;
  private token = 0;
  private readonly forwarded: ForwardedIds;
  /** The messages to this member itself that wait until their Ready has been written. */
  private readonly toSelf: { token: number; messages: Message[] }[] = [];

  constructor(options: NodeOptions) {
    const { snapshot, hardState = { term: snapshot.term, vote: NONE, commit: snapshot.index } } =
      options;
    const electionTicks = options.electionTicks ?? 10;
    this.maxApplyPerReady = options.maxApplyPerReady ?? 4096;
    this.lastHardState = hardState;
    this.forwarded = new ForwardedIds(options.boot, options.random);

    this.core = {
      settings: {
        id: options.id,
        random: options.random,
        electionTicks,
        heartbeatTicks: options.heartbeatTicks ?? 1,
        maxAppendBytes: options.maxAppendBytes ?? 1 << 20,
        flow: {
          maxInflightMessages: options.maxInflightMessages ?? 256,
          maxInflightBytes: options.maxInflightBytes ?? 16 << 20,
        },
        rules: { ...RULES, ...options.rules },
        leaseReads: options.leaseReads ?? false,
      },
      log: new RaftLog(snapshot, options.entries ?? [], hardState.commit),
      term: hardState.term,
      vote: hardState.vote,
      leader: NONE,
      role: { kind: "follower" },
      conf: snapshot.conf,
      messages: [],
      afterPersist: [],
      reads: [],
      elapsedTicks: 0,
      heartbeatTicks: 0,
      timeoutTicks: 0,
      leaderSuspected: false,
      quietTicks: options.leaseReads ? (options.electionTicks ?? 10) : 0,
    };

    becomeFollower(this.core, hardState.term, NONE);
  }

  /** Advances the logical clock by one tick. Must be called at regular intervals. */
  tick(): void {
    const { core } = this;
    if (core.role.kind === "leader") return tickLeader(core, core.role);
    core.elapsedTicks++;
    if (core.quietTicks > 0) core.quietTicks--;
    if (core.elapsedTicks >= core.timeoutTicks) this.campaign();
  }

  /** Handles a message from another member. Messages may be lost, duplicated or reordered. */
  step(m: Message): void {
    const { core } = this;
    if (m.type === "vote" || m.type === "pre-vote") return handleVoteRequest(core, m);

    if (m.term > core.term) {
      // A granted pre-vote carries the candidate's future term, which has not begun yet.
      if (!(m.type === "pre-vote-reply" && m.granted)) {
        const fromLeader = m.type === "append" || m.type === "heartbeat" || m.type === "snapshot";
        becomeFollower(core, m.term, fromLeader ? m.from : NONE);
      }
    } else if (m.term < core.term) {
      // The response informs a stale leader of the new term (paper §5.1).
      if (m.type === "append" || m.type === "heartbeat") this.rejectStale(m.from);
      return;
    }

    switch (m.type) {
      case "append":
      case "heartbeat":
      case "snapshot": {
        assert(
          core.role.kind !== "leader",
          `two leaders in term ${core.term}: ${core.settings.id} and ${m.from}`,
        );
        const before = core.log.offset;
        stepFollower(core, m);
        if (
          m.type === "snapshot" &&
          core.log.offset !== before &&
          core.log.offset === m.snapshot.index
        ) {
          this.pendingSnapshot = m.snapshot;
        }
        return;
      }
      case "timeout-now":
        if (core.role.kind !== "leader" && mayCampaign(core)) {
          campaign(core, "vote", { transfer: true });
        }
        return;
      default:
        if (core.role.kind === "leader") {
          stepLeader(core, core.role, m);
        } else if (core.role.kind === "follower") {
          stepFollower(core, m);
        } else {
          stepCandidate(core, core.role, m);
        }
    }
  }

  propose(proposals: readonly Proposal[]): Proposed {
    const { core } = this;
    if (core.role.kind === "leader") {
      if (core.role.transfer || !core.role.progress.has(core.settings.id)) return "busy";
      if (proposals.some((p) => p.kind === "conf") && !mayProposeConf(core, core.role)) {
        return "busy";
      }
      appendProposals(core, core.role, proposals);
      return "appended";
    }
    if (core.leader === NONE || core.leaderSuspected) return "no-leader";
    core.messages.push({
      type: "propose",
      from: core.settings.id,
      to: core.leader,
      term: core.term,
      id: this.forwarded.next(),
      proposals,
    });
    return "forwarded";
  }

  /**
   * Requests a ReadIndex for a linearizable read. `Ready.reads` returns it later, or never if
   * messages are lost. Returns false if there is no leader.
   */
  readIndex(id: number): boolean {
    const { core } = this;
    if (core.role.kind === "leader") {
      requestRead(core, core.role, id, core.settings.id);
    } else if (core.leader === NONE || core.leaderSuspected) {
      return false;
    } else {
      core.messages.push({
        type: "read",
        from: core.settings.id,
        to: core.leader,
        term: core.term,
        id,
      });
    }
    return true;
  }

  /** Starts a pre-vote now, and an election if it succeeds. */
  campaign(): void {
    const { core } = this;
    if (core.role.kind === "leader") return;
    // A member that may not campaign still forgets its unresponsive leader. Otherwise it would
    // ignore vote requests although the others may need its vote: it may be a new voter that hasn't
    // received the log yet.
    if (mayCampaign(core)) {
      campaign(core, "pre-vote", { transfer: false });
    } else if (core.leader !== NONE) {
      becomeFollower(core, core.term, NONE);
    } else {
      core.elapsedTicks = 0;
    }
  }

  /**
   * Reports that the leader's process has exited, so that this member needn't wait for the election
   * timeout. The suspicion is local, and a new message from the leader clears it. The caller should
   * call `campaign` next. Returns false if `id` isn't the leader.
   */
  suspectLeader(id: NodeId): boolean {
    const { core } = this;
    // With leases, the old leader might still serve reads, so only its timeout counts.
    if (core.settings.leaseReads) return false;
    if (core.leader === NONE || core.leader !== id || core.role.kind === "leader") return false;
    core.leaderSuspected = true;
    return true;
  }

  /** True if there is no known leader, or its process has exited. */
  get leaderless(): boolean {
    return this.core.leader === NONE || this.core.leaderSuspected;
  }

  /**
   * Drops the leader's read lease. Must be called if time has passed without ticks, because the
   * leader's lease may have expired unnoticed.
   */
  dropLease(): void {
    if (this.core.role.kind === "leader") this.core.role.lease?.drop();
  }

  transferLeader(to: NodeId): boolean {
    const { core } = this;
    return core.role.kind === "leader" && startTransfer(core, core.role, to);
  }

  hasReady(): boolean {
    const { core } = this;
    return (
      core.messages.length > 0 ||
      core.afterPersist.length > 0 ||
      core.reads.length > 0 ||
      this.pendingSnapshot !== undefined ||
      core.log.hasUnsubmitted() ||
      core.log.hasApplicable() ||
      (core.role.kind === "leader" && (core.role.broadcastDue || core.role.reads.due)) ||
      this.hardStateChanged()
    );
  }

  /**
   * Returns everything that has become due since the last call. Ready explains what to do with it.
   */
  ready(): Ready {
    const { core } = this;
    if (core.role.kind === "leader") flushLeader(core, core.role);

    const snapshot = this.pendingSnapshot;
    const token = ++this.token;
    const entries = core.log.takeUnsubmitted(token);

    const before = this.lastHardState;
    const hardState = this.hardStateChanged() ? this.hardState : undefined;
    if (hardState) this.lastHardState = hardState;

    const { id } = core.settings;
    const ready: Ready = {
      token,
      snapshot,
      hardState,
      entries,
      mustSync:
        snapshot !== undefined ||
        entries.length > 0 ||
        (hardState && (hardState.term !== before.term || hardState.vote !== before.vote)) === true,
      messages: core.messages,
      afterPersist: core.afterPersist.filter((m) => m.to !== id),
      committed: snapshot ? [] : core.log.takeApplicable(this.maxApplyPerReady),
      reads: core.reads,
    };

    const self = core.afterPersist.filter((m) => m.to === id);
    if (self.length > 0) this.toSelf.push({ token, messages: self });

    this.pendingSnapshot = undefined;
    core.messages = [];
    core.afterPersist = [];
    core.reads = [];

    return ready;
  }

  /**
   * Records that log entries are durable, and delivers the messages to this member that waited for
   * them. Must be called when all Readys up to `token` are durable.
   */
  persisted(token: number): void {
    const { core } = this;
    core.log.written(token);
    for (let oldest = this.toSelf[0]; oldest && oldest.token <= token; oldest = this.toSelf[0]) {
      this.toSelf.shift();
      for (const m of oldest.messages) this.step(m);
    }
    if (core.role.kind === "leader") acknowledgeSelf(core, core.role);
  }

  /**
   * Applies a membership change. Must be called when a committed membership change is applied.
   * Returns the new configuration. A removed leader keeps leading but drops proposals. The caller
   * should stop it once the others know of the change.
   * @throws ConfChangeError if the change is invalid
   */
  applyConf(change: ConfChange): Conf {
    const { core } = this;
    core.conf = applyChange(core.conf, change);
    if (core.role.kind === "leader") adoptConf(core, core.role);
    return core.conf;
  }

  /** Removes the log up to `index`, which the application's snapshot must cover. */
  compact(index: number): void {
    this.core.log.compact(index);
  }

  /** Reports that a member is unreachable. The leader stops pipelining to it and probes. */
  reportUnreachable(id: NodeId): void {
    const progress = this.findProgress(id);
    if (progress?.sending.kind === "replicate") progress.probe();
  }

  /**
   * Reports the outcome of a snapshot message: the index of the delivered snapshot, or undefined if
   * it failed.
   */
  reportSnapshot(id: NodeId, index: number | undefined): void {
    const progress = this.findProgress(id);
    if (progress?.sending.kind !== "snapshot") return;
    if (index === undefined) {
      progress.snapshotFailed();
    } else {
      progress.waitForSnapshot(index);
      progress.probe();
    }
  }

  get conf(): Conf {
    return this.core.conf;
  }

  get leader(): NodeId {
    return this.core.leader;
  }

  get term(): number {
    return this.core.term;
  }

  get role(): Status["role"] {
    return this.core.role.kind;
  }

  /**
   * The election timer. A member that isn't the leader campaigns when `elapsedTicks` reaches
   * `timeoutTicks`.
   */
  get electionTimer(): Readonly<Pick<Core, "elapsedTicks" | "timeoutTicks">> {
    return this.core;
  }

  /** The state that is durable once all Readys are. */
  get hardState(): HardState {
    const { term, vote, log } = this.core;
    return { term, vote, commit: log.committed };
  }

  /** What the leader knows about each member. It is undefined on other members. */
  get progress(): ReadonlyMap<NodeId, Progress> | undefined {
    return this.core.role.kind === "leader" ? this.core.role.progress : undefined;
  }

  get log(): Pick<
    RaftLog,
    | "firstIndex"
    | "lastIndex"
    | "offset"
    | "offsetTerm"
    | "committed"
    | "applied"
    | "persisted"
    | "termAt"
    | "slice"
    | "bytes"
  > {
    return this.core.log;
  }

  status(): Status {
    const { settings, role, term, vote, leader, log } = this.core;
    return {
      id: settings.id,
      role: role.kind,
      term,
      vote,
      leader,
      committed: log.committed,
      applied: log.applied,
      lastIndex: log.lastIndex,
    };
  }

  private findProgress(id: NodeId): Progress | undefined {
    return this.core.role.kind === "leader" ? this.core.role.progress.get(id) : undefined;
  }

  private rejectStale(to: NodeId): void {
    const { core } = this;
    const term = core.term;
    core.afterPersist.push({
      type: "append-reply",
      from: core.settings.id,
      to,
      term,
      index: 0,
      rejected: true,
      hintIndex: 0,
      hintTerm: 0,
    });
  }

  private hardStateChanged(): boolean {
    const { core, lastHardState: last } = this;
    return core.term !== last.term || core.vote !== last.vote || core.log.committed !== last.commit;
  }
}
