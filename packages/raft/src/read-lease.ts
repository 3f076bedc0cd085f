/**
 * Lets a leader serve reads without asking other members (dissertation §6.4.1). A member that has received a heartbeat elects no
 * new leader during one election timeout. So if a majority has answered a heartbeat, this leader remains the only one for that
 * time, counted from when the heartbeat was sent and reduced by the possible difference of clocks:
 *
 *   heartbeat sent      majority has answered                        lease ends   election possible
 *   ├───────────────────┼────────────────────────────────────────────┤············┤
 *
 * This needs more than the rest of Raft does:
 * - All clocks run at about the same rate.
 * - All members know that leases are in use. After a start they elect nobody during the first election timeout, because they may
 *   have answered a heartbeat before. And they only believe that a leader is gone after the timeout.
 * - A leader that has begun to transfer its leadership stops using its lease.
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

  /** Called when a majority has answered this round. */
  confirmed(round: number): void {
    while (this.sent[0] && this.sent[0].round <= round) this.until_ticks = this.sent.shift()!.at_ticks + this.length_ticks;
  }

  /** Ends the lease, because its conditions have changed. Reads need a new confirmation. */
  drop(): void {
    this.until_ticks = 0;
    this.sent = [];
  }
}
