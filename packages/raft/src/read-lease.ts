/**
 * Lease-based reads: lets a leader serve reads without a round trip (dissertation §6.4.1). A member
 * that has received a heartbeat elects no new leader for one election timeout. So once a quorum has
 * acknowledged a heartbeat, this leader remains the only one for that time, counted from when the
 * heartbeat was sent, minus the clock drift bound:
 *
 *   heartbeat sent      quorum acknowledged                          lease ends   election possible
 *   ├───────────────────┼────────────────────────────────────────────┤············┤
 *
 * This needs stronger assumptions than the rest of Raft:
 * - Clock drift is bounded.
 * - All members know that leases are in use. After starting they don't vote for one election
 *   timeout, because they may have acknowledged a heartbeat before. And they only consider a leader
 *   dead after the timeout.
 * - A leader that has started a leadership transfer stops using its lease.
 */
export class ReadLease {
  private readonly lengthTicks: number;
  private nowTicks = 0;
  private untilTicks = 0;
  /** Rounds of heartbeats that may still be confirmed, with the time at which each was sent. */
  private sent: { round: number; atTicks: number }[] = [];

  constructor(lengthTicks: number) {
    this.lengthTicks = lengthTicks;
  }

  get holds(): boolean {
    return this.nowTicks < this.untilTicks;
  }

  tick(): void {
    this.nowTicks++;
    while (this.sent[0] && this.sent[0].atTicks + this.lengthTicks <= this.nowTicks) {
      this.sent.shift();
    }
  }

  /** Records that the heartbeats of this round are sent. */
  sending(round: number): void {
    this.sent.push({ round, atTicks: this.nowTicks });
  }

  /** Records that a quorum has acknowledged this round. */
  confirmed(round: number): void {
    for (let oldest = this.sent[0]; oldest && oldest.round <= round; oldest = this.sent[0]) {
      this.sent.shift();
      this.untilTicks = oldest.atTicks + this.lengthTicks;
    }
  }

  /**
   * Invalidates the lease, because its assumptions no longer hold. Reads need a new confirmation.
   */
  drop(): void {
    this.untilTicks = 0;
    this.sent = [];
  }
}
