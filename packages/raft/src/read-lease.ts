/**
 * Lease-based reads: lets a leader serve reads without a round trip (dissertation §6.4.1). A member that has received a heartbeat elects no
 * new leader for one election timeout. So once a quorum has acknowledged a heartbeat, this leader remains the only one for that time,
 * counted from when the heartbeat was sent, minus the clock drift bound:
 *
 *   heartbeat sent      quorum acknowledged                          lease ends   election possible
 *   ├───────────────────┼────────────────────────────────────────────┤············┤
 *
 * This needs stronger assumptions than the rest of Raft:
 * - Clock drift is bounded.
 * - All members know that leases are in use. After starting they don't vote for one election timeout, because they may have acknowledged a
 *   heartbeat before. And they only consider a leader dead after the timeout.
 * - A leader that has started a leadership transfer stops using its lease.
 */
export class ReadLease {
  private readonly length_ticks: number;
  private now_ticks = 0;
  private until_ticks = 0;
  /** Rounds of heartbeats that may still be confirmed, with the time at which each was sent. */
  private sent: { round: number; at_ticks: number }[] = [];

  constructor(length_ticks: number) {
    this.length_ticks = length_ticks;
  }

  get holds(): boolean {
    return this.now_ticks < this.until_ticks;
  }

  tick(): void {
    this.now_ticks++;
    while (this.sent[0] && this.sent[0].at_ticks + this.length_ticks <= this.now_ticks) this.sent.shift();
  }

  /** Called when the heartbeats of this round are sent. */
  sending(round: number): void {
    this.sent.push({ round, at_ticks: this.now_ticks });
  }

  /** Called when a quorum has acknowledged this round. */
  confirmed(round: number): void {
    for (let oldest = this.sent[0]; oldest && oldest.round <= round; oldest = this.sent[0]) {
      this.sent.shift();
      this.until_ticks = oldest.at_ticks + this.length_ticks;
    }
  }

  /** Invalidates the lease, because its assumptions no longer hold. Reads need a new confirmation. */
  drop(): void {
    this.until_ticks = 0;
    this.sent = [];
  }
}
