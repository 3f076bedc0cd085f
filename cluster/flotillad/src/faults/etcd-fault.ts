import { type Clock, sleep } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import type { Channel } from "@flotilla/rpc";
import { type FaultSet, FaultsService } from "@flotilla/rpc/control/faults";

const TIMEOUT_MS = 2000;
/** How often a member is asked whether it still has its faults. One that restarts has lost them. */
const AGAIN_MS = 1000;

/** A member whose disk fails may end and start again. On a busy machine, it takes a while until it answers. */
const RESTART_MS = 60_000;
const RETRY_MS = 200;

const PARTS = ["disk", "network", "clock"] as const;
/** The names under which a member counts the effects of disk faults. All other names are about its network. */
const DISK_STRIKES = new Set(["sync-delayed", "sync-failed", "disk-full"]);

/** What a member without faults answers. */
const HEALTHY: FaultSet = {
  disk: { syncDelayMs: 0, syncFailurePermille: 0, full: false, fullAfterBytes: 0 },
  network: { links: [] },
  clock: { offsetMs: 0, driftPpm: 0 },
};

/** Faults that a member of the store injects into its own disk, network and clock. */
export class MemberFault implements InjectedFault {
  private readonly faults: FaultSet;
  private readonly channel: Pick<Channel, "call">;
  private readonly clock: Clock;
  private readonly runs: () => Promise<boolean>;
  private asked_ms = Number.NEGATIVE_INFINITY;
  /** Counts of the member when it was last asked. They begin at 0 again when the member restarts. */
  private seen = new Map<string, number>();
  private readonly struck = new Map<string, number>();
  /** Whether the fault has ended the member, which has not started again since. */
  private isDown = false;

  /** @param runs tells whether the member's process exists */
  constructor(faults: FaultSet, channel: Pick<Channel, "call">, clock: Clock, runs: () => Promise<boolean>) {
    this.faults = faults;
    this.channel = channel;
    this.clock = clock;
    this.runs = runs;
  }

  async strike(): Promise<void> {
    if (this.clock.monotonic() - this.asked_ms < AGAIN_MS) return;
    const first = this.asked_ms === Number.NEGATIVE_INFINITY;
    const hasEnded = !first && (await this.hasEnded());
    if (!hasEnded && (first || !(await this.isThere()))) {
      if (!first) this.countEnd();
      this.isDown = false;
      const { struck } = await this.channel.call(FaultsService.setFaults, { faults: this.faults }, { timeout_ms: TIMEOUT_MS });
      if (first) this.seen = new Map(Object.entries(struck));
    }
    this.asked_ms = this.clock.monotonic();
  }

  async effect(): Promise<Effect> {
    // The fault may have ended the member. Whatever the error is, the counts from before still hold, and healing must go on.
    const reply = await this.channel.call(FaultsService.getFaults, {}, { timeout_ms: TIMEOUT_MS }).catch(() => undefined);
    if (reply) this.count(reply.struck);
    else await this.hasEnded();
    const parts = [...this.struck].map(([what, times]) => `${what} ${times} times`);
    const { offsetMs = 0, driftPpm = 0 } = (this.faults.clock && reply?.faults?.clock) ?? {};
    const skewed = offsetMs !== 0 || driftPpm !== 0;
    if (skewed) parts.push(`clock off by ${offsetMs} ms${driftPpm ? `, drifting by ${driftPpm} ppm` : ""}`);
    const struck = [...this.struck.values()].reduce((sum, times) => sum + times, skewed ? 1 : 0);
    return { struck, text: parts.join(", ") || "nothing yet" };
  }

  async heal(): Promise<void> {
    const { disk, network, clock } = this.faults;
    // The request only contains the parts that this fault has set. Other parts may belong to another fault, and stay as they are.
    const healthy = { disk: disk && HEALTHY.disk, network: network && HEALTHY.network, clock: clock && HEALTHY.clock };
    for (const end_ms = this.clock.monotonic() + RESTART_MS; ; await sleep(this.clock, RETRY_MS)) {
      try {
        await this.channel.call(FaultsService.setFaults, { faults: healthy }, { timeout_ms: TIMEOUT_MS });
        return;
      } catch (error) {
        // The faults have ended with the process. Kubelets may wait for minutes before they start it again.
        if (!(await this.mayRun())) return;
        if (this.clock.monotonic() > end_ms) throw error;
      }
    }
  }

  /** If its node doesn't answer, for whatever reason, the member may still run and have the fault. */
  private mayRun(): Promise<boolean> {
    return this.runs().catch(() => true);
  }

  /** Whether the member has ended and not started again. Kubelets may wait for minutes before they start it. */
  private async hasEnded(): Promise<boolean> {
    if (await this.mayRun()) return false;
    this.countEnd();
    this.isDown = true;
    return true;
  }

  /** A full or failing disk ends the member, before anybody can ask how often it failed. So its end is the proof. */
  private countEnd(): void {
    const endsMember = this.faults.disk?.full || this.faults.disk?.syncFailurePermille;
    if (endsMember && !this.isDown) this.struck.set("member-ended", (this.struck.get("member-ended") ?? 0) + 1);
  }

  private async isThere(): Promise<boolean> {
    const { faults, struck } = await this.channel.call(FaultsService.getFaults, {}, { timeout_ms: TIMEOUT_MS });
    this.count(struck);
    return PARTS.some((part) => this.faults[part] && JSON.stringify(faults?.[part]) !== JSON.stringify(HEALTHY[part]));
  }

  private count(now: Readonly<Record<string, number>>): void {
    for (const [what, times] of Object.entries(now)) {
      if (!this.faults[DISK_STRIKES.has(what) ? "disk" : "network"]) continue; // counted for another fault of the same member
      const before = this.seen.get(what) ?? 0;
      const more = times >= before ? times - before : times;
      if (more > 0) this.struck.set(what, (this.struck.get(what) ?? 0) + more);
    }
    this.seen = new Map(Object.entries(now));
  }
}
