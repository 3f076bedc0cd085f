import { type Clock, retry } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { callAgent } from "@flotilla/control/nodes.ts";
import type { Channel } from "@flotilla/rpc";
import { type FaultSet, FaultsService } from "@flotilla/rpc/control/faults";

const TIMEOUT_MS = 2000;
/** Interval at which a member is checked for its faults, which it loses when it restarts. */
const POLL_INTERVAL_MS = 1000;

/**
 * How long to wait for a member to restart. A member with a failing disk may exit and restart,
 * which takes a while on a loaded host.
 */
const RESTART_MS = 60_000;
const RETRY_MS = 200;

const UNREACHABLE =
  "the etcd member injects this fault itself, but doesn't respond; it may be down, paused or isolated";

export const SUBSYSTEMS = ["disk", "network", "clock"] as const;
/** The member's counters for disk faults. All other counters are for network faults. */
const DISK_COUNTERS = new Set(["sync-delayed", "sync-failed", "disk-full"]);

/** What a member without faults reports. */
const HEALTHY: FaultSet = {
  disk: { syncDelayMs: 0, syncFailurePermille: 0, full: false, fullAfterBytes: 0 },
  network: { links: [] },
  clock: { offsetMs: 0, driftPpm: 0 },
};

/** Faults that an etcd member injects into its own disk, network and clock. */
export class EtcdMemberFault implements InjectedFault {
  private readonly faults: FaultSet;
  private readonly channel: Pick<Channel, "call">;
  private readonly clock: Clock;
  private readonly isRunning: () => Promise<boolean>;
  private polledMs = Number.NEGATIVE_INFINITY;
  /** The member's counters at the last poll. They reset when it restarts. */
  private lastHits = new Map<string, number>();
  private readonly hits = new Map<string, number>();
  /** Whether the fault made the member exit, and it hasn't restarted yet. */
  private isDown = false;

  /** @param isRunning reports whether the member's process exists */
  constructor(
    faults: FaultSet,
    channel: Pick<Channel, "call">,
    clock: Clock,
    isRunning: () => Promise<boolean>,
  ) {
    this.faults = faults;
    this.channel = channel;
    this.clock = clock;
    this.isRunning = isRunning;
  }

  async apply(): Promise<void> {
    if (this.clock.monotonic() - this.polledMs < POLL_INTERVAL_MS) return;
    const first = this.polledMs === Number.NEGATIVE_INFINITY;
    const hasExited = !first && (await this.hasExited());
    if (!hasExited && (first || !(await this.isApplied()))) {
      if (!first) this.countExit();
      this.isDown = false;
      const { hits } = await callAgent(
        this.channel,
        FaultsService.setFaults,
        { faults: this.faults },
        { timeoutMs: TIMEOUT_MS, unreachable: UNREACHABLE },
      );
      if (first) this.lastHits = new Map(Object.entries(hits));
    }
    this.polledMs = this.clock.monotonic();
  }

  async effect(): Promise<Effect> {
    // The fault may have made the member exit. On any error, the previous counts still hold and
    // healing must continue.
    const reply = await this.channel
      .call(FaultsService.getFaults, {}, { timeoutMs: TIMEOUT_MS })
      .catch(() => undefined);
    if (reply) {
      this.count(reply.hits);
    } else {
      await this.hasExited();
    }
    const details = [...this.hits].map(([counter, count]) => `${counter} ${count} times`);
    const { offsetMs = 0, driftPpm = 0 } = (this.faults.clock && reply?.faults?.clock) ?? {};
    const skewed = offsetMs !== 0 || driftPpm !== 0;
    if (skewed) {
      details.push(`clock off by ${offsetMs} ms${driftPpm ? `, drifting by ${driftPpm} ppm` : ""}`);
    }
    const hits = [...this.hits.values()].reduce((sum, count) => sum + count, skewed ? 1 : 0);
    return { hits, text: details.join(", ") || "nothing yet" };
  }

  async heal(): Promise<void> {
    const { disk, network, clock } = this.faults;
    // Only reset the fields that this fault set. The others may belong to another fault.
    const healthy = {
      disk: disk && HEALTHY.disk,
      network: network && HEALTHY.network,
      clock: clock && HEALTHY.clock,
    };

    await retry(this.clock, { timeoutMs: RESTART_MS, intervalMs: RETRY_MS }, async () => {
      try {
        await this.channel.call(
          FaultsService.setFaults,
          { faults: healthy },
          { timeoutMs: TIMEOUT_MS },
        );
      } catch (error) {
        // The faults are gone with the process. Don't wait for a restart: the kubelet's backoff can
        // last minutes.
        if (await this.mayBeRunning()) throw error;
      }
    });
  }

  /**
   * Returns whether the member may be running. If its node is unreachable, the member may still be
   * running with the fault.
   */
  private mayBeRunning(): Promise<boolean> {
    return this.isRunning().catch(() => true);
  }

  /**
   * Returns whether the member has exited and not restarted. The kubelet's backoff can last
   * minutes.
   */
  private async hasExited(): Promise<boolean> {
    if (await this.mayBeRunning()) return false;
    this.countExit();
    this.isDown = true;
    return true;
  }

  /**
   * Counts the member's exit as a hit of a disk fault. A full or failing disk makes the member exit
   * before its counters can be read, so the exit counts as the effect.
   */
  private countExit(): void {
    const isFatal = this.faults.disk?.full || this.faults.disk?.syncFailurePermille;
    if (isFatal && !this.isDown) {
      this.hits.set("member-exited", (this.hits.get("member-exited") ?? 0) + 1);
    }
  }

  private async isApplied(): Promise<boolean> {
    const { faults, hits } = await this.channel.call(
      FaultsService.getFaults,
      {},
      { timeoutMs: TIMEOUT_MS },
    );
    this.count(hits);
    return SUBSYSTEMS.some(
      (subsystem) =>
        this.faults[subsystem] &&
        JSON.stringify(faults?.[subsystem]) !== JSON.stringify(HEALTHY[subsystem]),
    );
  }

  private count(now: Readonly<Record<string, number>>): void {
    for (const [counter, count] of Object.entries(now)) {
      // counted for another fault of the same member
      if (!this.faults[DISK_COUNTERS.has(counter) ? "disk" : "network"]) continue;
      const before = this.lastHits.get(counter) ?? 0;
      const more = count >= before ? count - before : count;
      if (more > 0) this.hits.set(counter, (this.hits.get(counter) ?? 0) + more);
    }
    this.lastHits = new Map(Object.entries(now));
  }
}
