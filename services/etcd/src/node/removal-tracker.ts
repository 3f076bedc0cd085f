import type { Clock, Timer } from "@flotilla/base";
import { NONE, type NodeId, type RawNode } from "@flotilla/raft";

/** How long a removed member waits at most for the others to learn of its removal. */
const MAX_WAIT_MS = 30_000;

/**
 * Decides when a removed member may exit.
 *
 * A follower may exit immediately, because its leader knows of the removal. But a removed leader
 * may be the only member that knows this change is committed. If it exited now, the others would
 * still need its vote to elect a new leader, and a two-member cluster would lose quorum for good.
 * So it keeps running until a quorum of the others rejects its messages, which shows that they
 * know. The same holds if it has just restarted and knows no leader.
 */
export class RemovalTracker {
  private readonly clock: Clock;
  private readonly self: NodeId;
  private readonly node: Pick<RawNode, "leader" | "conf">;
  private readonly onExit: () => void;
  /** The peers that reject this member as removed. */
  private readonly informed = new Set<NodeId>();
  private state: "member" | "removed" | "left" = "member";
  private timer: Timer | undefined;

  constructor(
    clock: Clock,
    self: NodeId,
    node: Pick<RawNode, "leader" | "conf">,
    onExit: () => void,
  ) {
    this.clock = clock;
    this.self = self;
    this.node = node;
    this.onExit = onExit;
  }

  /** Records that this member has applied its own removal, and starts the timeout for its exit. */
  removed(): void {
    if (this.state !== "member") return;
    this.state = "removed";
    this.timer = this.clock.setTimeout(() => this.exit(), MAX_WAIT_MS);
    this.check();
  }

  /** Records that the member `by` has rejected this one as removed. */
  rejectedBy(by: NodeId): void {
    this.informed.add(by);
    // The id of a removed member is never reused, so a single rejection is conclusive.
    if (this.state === "member") {
      this.exit();
    } else {
      this.check();
    }
  }

  /**
   * Exits a removed member once another member leads, or a majority knows of the removal. Must be
   * called when the leader has changed.
   */
  check(): void {
    if (this.state !== "removed") return;
    const { leader, conf } = this.node;
    const follows = leader !== NONE && leader !== this.self;
    const informed = conf.voters.filter((id) => this.informed.has(id)).length;
    if (follows || informed * 2 > conf.voters.length) this.exit();
  }

  stop(): void {
    this.timer?.cancel();
  }

  private exit(): void {
    this.timer?.cancel();
    this.state = "left";
    this.onExit();
  }
}
