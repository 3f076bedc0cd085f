import { isAlreadyExists, isConflict, isNotFound, type Lease, Leases } from "@flotilla/api";
import { type Clock, jitter, type Logger, type Random, raceTimeout, sleep } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import { decide, heldLease, type Observation, observe, releasedLease } from "./lease-record.ts";

export interface ElectionConfig {
  namespace: string;
  name: string;
  /** Unique for each process, in the form "machine_uuid". */
  identity: string;
  leaseDuration_ms: number;
  renewDeadline_ms: number;
  retryPeriod_ms: number;
}

export interface ElectionPorts {
  client: ApiClient;
  clock: Clock;
  random: Random;
  log: Logger;
}

/** Limit for the call that releases the lease on a clean stop. */
const RELEASE_LIMIT_MS = 2_000;
/**
 * On a clean stop, the work may take this share of the renew deadline to end, if the lease is ours that long. If it takes longer,
 * the lease is not released but expires.
 */
const END_PART = 1 / 2;
const RETRY_JITTER = 1.2;
/** If a leader still runs this long after its lease has expired, it is stuck. */
const EXPIRED_MS_MAX = 20_000;

/**
 * Elects a leader through one Lease, like client-go's leaderelection.
 * Owns the last seen lease record. Invariants:
 * 1. `lead` runs only until `renewDeadline` after the last successful write was sent. The answer may be late, while other processes
 *    have long seen what was written:
 *
 *      write sent   others see it       answer                 we stop   others may lead
 *      ├────────────┼───────────────────┼──────────────────────┤         ┤
 *      ╰───────────────── renewDeadline ───────────────────────╯
 *                   ╰───────────────── leaseDuration ────────────────────╯
 *
 * 2. renewDeadline < leaseDuration, so we stop before another process may start.
 */
export class LeaderElector {
  private readonly ports: ElectionPorts;
  private readonly config: ElectionConfig;
  private lease: Lease | undefined;
  private seen: Observation | undefined;
  private leading = false;
  /** Monotonic time at which the last successful write was sent. */
  private renewed_ms = 0;
  /** Whether the server may have made a write whose answer we haven't got. */
  private unsure = false;

  constructor(ports: ElectionPorts, config: ElectionConfig) {
    if (config.leaseDuration_ms <= config.renewDeadline_ms) throw new Error("leaseDuration must be greater than renewDeadline");
    if (config.renewDeadline_ms <= config.retryPeriod_ms * RETRY_JITTER) {
      throw new Error("renewDeadline must be greater than retryPeriod*JitterFactor");
    }
    this.ports = ports;
    this.config = config;
  }

  isLeader(): boolean {
    return this.leading;
  }

  /** Returns what is wrong if we still lead with an expired lease, otherwise undefined. */
  fault(): string | undefined {
    const expired_ms = this.ports.clock.monotonic() - this.renewed_ms - this.config.leaseDuration_ms;
    return this.leading && expired_ms > EXPIRED_MS_MAX ? `failed election to renew leadership on lease ${this.config.name}` : undefined;
  }

  /** Returns the identity that held the lease when we last saw it, or "" if there was none. */
  leader(): string {
    return this.seen?.holder ?? "";
  }

  /**
   * Waits for the lease, then calls `lead` with a signal that aborts when the lease is lost. The promise that `lead` returns must
   * resolve when its work has ended, because a clean stop releases the lease only then.
   * @returns "lost" if another process may now lead, so that the caller must stop its work; "stopped" if `signal` aborted
   */
  async run(signal: AbortSignal, lead: (signal: AbortSignal) => Promise<void> | void): Promise<"lost" | "stopped"> {
    const { log, clock, random } = this.ports;
    const { retryPeriod_ms, renewDeadline_ms, leaseDuration_ms } = this.config;
    while (!(await this.tryHold(renewDeadline_ms, signal))) {
      await sleep(clock, jitter(random, retryPeriod_ms, RETRY_JITTER), signal);
      if (signal.aborted) return this.release();
    }
    if (signal.aborted) return this.release();
    log.info("successfully acquired lease", { lease: `${this.config.namespace}/${this.config.name}` });
    this.leading = true;
    const term = new AbortController();
    const stop = () => term.abort();
    signal.addEventListener("abort", stop, { once: true });
    const ended = Promise.resolve(lead(term.signal)).then(() => true);
    await this.keep(signal);
    this.leading = false;
    signal.removeEventListener("abort", stop);
    term.abort();
    if (signal.aborted) {
      const left_ms = Math.min(renewDeadline_ms * END_PART, this.renewed_ms + leaseDuration_ms - clock.monotonic());
      if (await raceTimeout(clock, left_ms, ended)) return this.release();
      log.warn("work goes on after its time to stop, so the lease is not released");
      return "stopped";
    }
    log.error("leader election lost", { lease: `${this.config.namespace}/${this.config.name}` });
    return "lost";
  }

  /** Renews the lease until the signal aborts or no renewal has succeeded for the renew deadline. */
  private async keep(signal: AbortSignal): Promise<void> {
    const { clock } = this.ports;
    const left_ms = () => this.renewed_ms + this.config.renewDeadline_ms - clock.monotonic();
    while (!signal.aborted && left_ms() > 0) {
      await sleep(clock, Math.min(this.config.retryPeriod_ms, left_ms()), signal);
      if (signal.aborted || left_ms() <= 0) return;
      if (!(await this.tryHold(left_ms(), signal)) && this.seen?.holder !== this.config.identity) return;
    }
  }

  /** Tries to get or renew the lease, for at most `limit_ms`. Returns whether it is ours. */
  private async tryHold(limit_ms: number, signal: AbortSignal): Promise<boolean> {
    const attempt = new AbortController();
    // AbortSignal.any() would stay in memory for ever if the process of a simulation ends meanwhile.
    const stop = () => attempt.abort();
    signal.addEventListener("abort", stop, { once: true });
    if (signal.aborted) stop();
    const held = await Promise.race([this.write(attempt.signal), sleep(this.ports.clock, limit_ms, attempt.signal).then(() => false)]);
    signal.removeEventListener("abort", stop);
    stop();
    // The server may still make the write, so the next attempt has to read the lease.
    if (!held && this.unsure) this.lease = undefined;
    return held;
  }

  private async write(signal: AbortSignal): Promise<boolean> {
    const { client, clock, log } = this.ports;
    const { namespace, name, identity, leaseDuration_ms } = this.config;
    try {
      let before = this.lease;
      // While we hold the lease, the result of our last write is its newest state, so we renew without reading it first.
      if (!this.leading || !before) {
        // An old version from the server's cache does no harm: a write that is based on it fails with a conflict.
        before = await client.get(Leases, name, { namespace, resourceVersion: "0", signal }).catch(unlessMissing);
        if (signal.aborted) return false;
        if (before) {
          this.seen = observe(before, this.seen, leaseDuration_ms, clock.monotonic());
          if (decide(this.seen, identity, clock.monotonic()) === "wait") return false;
        }
      }
      const sent_ms = clock.monotonic();
      const create = () => client.create(Leases, heldLease(undefined, this.config, clock.now()), { signal });
      this.unsure = true;
      const updated = before && (await client.update(Leases, heldLease(before, this.config, clock.now()), { signal }).catch(unlessMissing));
      const written = updated ?? (await create());
      if (signal.aborted) return false;
      this.unsure = false;
      this.lease = written;
      this.renewed_ms = sent_ms;
    } catch (error) {
      return !signal.aborted && this.failed(error);
    }
    this.seen = observe(this.lease, this.seen, leaseDuration_ms, clock.monotonic());
    log.debug("lease renewed", { lease: `${namespace}/${name}` });
    return true;
  }

  private failed(error: unknown): false {
    this.lease = undefined; // forces a read before the next write
    const expected = isConflict(error) || isAlreadyExists(error);
    if (expected) this.ports.log.debug("lease was written by someone else");
    else this.ports.log.warn("could not get or renew the lease", { why: (error as Error).message });
    return false;
  }

  /** Gives the lease back if it is ours, so that the next leader needn't wait until it expires. */
  private async release(): Promise<"stopped"> {
    const { client, clock, log } = this.ports;
    const { namespace, name, identity } = this.config;
    const write = async () => {
      const lease = this.unsure ? await client.get(Leases, name, { namespace }) : this.lease;
      if (lease?.spec?.holderIdentity === identity) await client.update(Leases, releasedLease(lease, clock.now()));
    };
    const written = write().catch((error) => {
      log.warn("could not release the lease", { why: (error as Error).message });
    });
    await raceTimeout(clock, RELEASE_LIMIT_MS, written);
    return "stopped";
  }
}

function unlessMissing(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
