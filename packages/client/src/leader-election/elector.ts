import { isAlreadyExists, isConflict, isNotFound, type Lease, Leases } from "@flotilla/api";
import { type Clock, jitter, type Logger, type Random, raceTimeout, sleep } from "@flotilla/base";
import type { ApiClient } from "../client.ts";
import { withRequestTimeout } from "../client-go.ts";
import { decide, heldLease, type Observation, observe, releasedLease } from "./lease-record.ts";

export interface ElectionConfig {
  namespace: string;
  name: string;
  /** Unique for each process, in the form "hostname_uuid". */
  identity: string;
  leaseDurationMs: number;
  renewDeadlineMs: number;
  retryPeriodMs: number;
  /** If false, a successor has to wait for the lease even after a graceful shutdown. */
  releaseOnCancel?: boolean;
}

export interface ElectionDeps {
  client: ApiClient;
  clock: Clock;
  random: Random;
  log: Logger;
}

/** Timeout for releasing the lease on graceful shutdown. */
const RELEASE_TIMEOUT_MS = 2_000;
/**
 * On graceful shutdown, the work has this fraction of the renew deadline to stop, capped by the
 * remaining lease duration. If it takes longer, the lease is left to expire.
 */
const SHUTDOWN_FRACTION = 1 / 2;
const MIN_REQUEST_TIMEOUT_MS = 1_000;
const RETRY_JITTER = 1.2;
/** If a leader still runs this long after its lease has expired, it is stuck. */
const MAX_EXPIRED_MS = 20_000;
/** How often a new process asks whether its lease exists, while the API server is starting. */
const STARTUP_POLL_MS = 200;
const MAX_STARTUP_MS = 30_000;

/**
 * Elects a leader through one Lease, like client-go's leaderelection. Owns the last observed lease
 * record. Invariants:
 * 1. `lead` runs only until `renewDeadline` after the last successful write was sent. The response
 *    may arrive long after other processes have observed the write:
 *
 *      write sent   others see it       response               we stop   others may lead
 *      ├────────────┼───────────────────┼──────────────────────┤         ┤
 *      ╰───────────────── renewDeadline ───────────────────────╯
 *                   ╰───────────────── leaseDuration ────────────────────╯
 *
 * 2. renewDeadline < leaseDuration, so we stop before another process may start.
 *
 * client-go doesn't guarantee the first, so it doesn't hold for a client that follows client-go.
 */
export class LeaderElector {
  private readonly deps: ElectionDeps;
  private readonly config: ElectionConfig;
  private lease: Lease | undefined;
  private observed: Observation | undefined;
  private leading = false;
  /** Whether an API server has ever returned the lease, or reported that there is none. */
  private hasReadLease = false;
  /** Monotonic time at which the last successful write was sent. */
  private renewedMs = 0;
  /** Whether the server may have applied a write whose response we haven't received. */
  private writeInDoubt = false;

  constructor(deps: ElectionDeps, config: ElectionConfig) {
    if (config.leaseDurationMs <= config.renewDeadlineMs) {
      throw new Error("leaseDuration must be greater than renewDeadline");
    }
    if (config.renewDeadlineMs <= config.retryPeriodMs * RETRY_JITTER) {
      throw new Error("renewDeadline must be greater than retryPeriod*JitterFactor");
    }
    const timeoutMs = Math.max(config.renewDeadlineMs / 2, MIN_REQUEST_TIMEOUT_MS);
    this.deps = { ...deps, client: withRequestTimeout(deps.client, deps.clock, timeoutMs) };
    this.config = config;
  }

  isLeader(): boolean {
    return this.leading;
  }

  /**
   * Checks the elector's health. Returns an error message if it still leads with an expired lease,
   * otherwise undefined.
   */
  fault(): string | undefined {
    const expiredMs = this.deps.clock.monotonic() - this.renewedMs - this.config.leaseDurationMs;
    return this.leading && expiredMs > MAX_EXPIRED_MS
      ? `failed election to renew leadership on lease ${this.config.name}`
      : undefined;
  }

  /** Returns the identity that held the lease when we last saw it, or "" if there was none. */
  leader(): string {
    return this.observed?.holder ?? "";
  }

  /**
   * Acquires the lease, then calls `lead` with a signal that aborts when the lease is lost. The
   * promise that `lead` returns must resolve when its work has stopped, because a graceful shutdown
   * releases the lease only then.
   * @returns "lost" if another process may now lead, so that the caller must stop its work;
   *   "stopped" if `signal` aborted
   */
  async run(
    signal: AbortSignal,
    lead: (signal: AbortSignal) => Promise<void> | void,
  ): Promise<"lost" | "stopped"> {
    const { log, clock, random } = this.deps;
    const { retryPeriodMs, renewDeadlineMs, leaseDurationMs } = this.config;

    const { followsClientGo, isClusterStarting } = this.deps.client;
    const startupEndMs =
      clock.monotonic() + (followsClientGo && !isClusterStarting ? 0 : MAX_STARTUP_MS);
    while (!(await this.tryAcquireOrRenew(renewDeadlineMs, signal))) {
      const retry = new AbortController();
      if (!this.hasReadLease && clock.monotonic() < startupEndMs) void this.retryIfNoLease(retry);
      await sleep(clock, jitter(random, retryPeriodMs, RETRY_JITTER), signal, retry.signal);
      retry.abort();
      if (signal.aborted) return this.release();
    }
    if (signal.aborted) return this.release();

    log.info("successfully acquired lease", {
      lease: `${this.config.namespace}/${this.config.name}`,
    });
    this.leading = true;
    const term = new AbortController();
    const stop = () => term.abort();
    signal.addEventListener("abort", stop, { once: true });
    const finished = Promise.resolve(lead(term.signal)).then(() => true);

    if (followsClientGo) {
      await this.renewLikeClientGo(signal);
    } else {
      await this.renewLoop(signal);
    }

    this.leading = false;
    signal.removeEventListener("abort", stop);
    term.abort();

    if (signal.aborted) {
      const leftMs = Math.min(
        renewDeadlineMs * SHUTDOWN_FRACTION,
        this.renewedMs + leaseDurationMs - clock.monotonic(),
      );
      if (await raceTimeout(clock, leftMs, finished)) return this.release();
      log.warn("shutdown timed out, not releasing the lease");
      return "stopped";
    }

    log.error("leader election lost", { lease: `${this.config.namespace}/${this.config.name}` });
    return "lost";
  }

  /**
   * Ends the wait for the next attempt as soon as the API server of a new cluster reports that
   * there is no lease. One that exists is neither observed nor taken any earlier, so a failover
   * takes as long as upstream.
   */
  private async retryIfNoLease(retry: AbortController): Promise<void> {
    const { client, clock } = this.deps;
    const { namespace, name } = this.config;
    const { signal } = retry;

    while (!this.hasReadLease) {
      await sleep(clock, STARTUP_POLL_MS, signal);
      if (signal.aborted) return;

      try {
        await client.get(Leases, name, { namespace, resourceVersion: "0", signal });
      } catch (error) {
        if (!isNotFound(error)) continue; // the next attempt logs the error if it persists
        retry.abort();
      }
      this.hasReadLease = true;
    }
  }

  /**
   * Renews the lease until the signal aborts or no renewal has succeeded for the renew deadline.
   */
  private async renewLoop(signal: AbortSignal): Promise<void> {
    const { clock } = this.deps;
    const leftMs = () => this.renewedMs + this.config.renewDeadlineMs - clock.monotonic();
    while (!signal.aborted && leftMs() > 0) {
      await sleep(clock, Math.min(this.config.retryPeriodMs, leftMs()), signal);
      if (signal.aborted || leftMs() <= 0) return;
      if (
        !(await this.tryAcquireOrRenew(leftMs(), signal)) &&
        this.observed?.holder !== this.config.identity
      ) {
        return;
      }
    }
  }

  /**
   * Keeps renewing the lease as client-go does. Each renewal has the whole renew deadline from its
   * first attempt, even if another process holds the lease by then. A leader that was paused
   * therefore keeps working alongside its successor.
   */
  private async renewLikeClientGo(signal: AbortSignal): Promise<void> {
    const { clock } = this.deps;
    const { retryPeriodMs, renewDeadlineMs } = this.config;

    for (;;) {
      await sleep(clock, retryPeriodMs, signal);
      const deadlineMs = clock.monotonic() + renewDeadlineMs;

      for (;;) {
        const startedMs = clock.monotonic();
        if (signal.aborted || startedMs >= deadlineMs) return;
        if (await this.tryAcquireOrRenew(deadlineMs - startedMs, signal)) break;

        const waitMs = Math.min(startedMs + retryPeriodMs, deadlineMs) - clock.monotonic();
        if (waitMs > 0) await sleep(clock, waitMs, signal);
      }
    }
  }

  /** Tries to acquire or renew the lease, for at most `limitMs`. Returns whether we hold it. */
  private async tryAcquireOrRenew(limitMs: number, signal: AbortSignal): Promise<boolean> {
    const attempt = new AbortController();
    // AbortSignal.any() would leak if a simulated process is killed meanwhile.
    const stop = () => attempt.abort();
    signal.addEventListener("abort", stop, { once: true });
    if (signal.aborted) stop();
    const held = await Promise.race([
      this.write(attempt.signal),
      sleep(this.deps.clock, limitMs, attempt.signal).then(() => false),
    ]);
    signal.removeEventListener("abort", stop);
    stop();
    // The server may still apply the write, so the next attempt has to read the lease.
    if (!held && this.writeInDoubt) this.lease = undefined;
    return held;
  }

  private async write(signal: AbortSignal): Promise<boolean> {
    const { client, clock, log } = this.deps;
    const { namespace, name, identity, leaseDurationMs } = this.config;

    try {
      let before = this.lease;
      // While we hold the lease, the result of our last write is its newest state, so we renew
      // without reading it first.
      if (!this.leading || !before) {
        // An old version from the server's cache does no harm: a write that is based on it fails
        // with a conflict. client-go reads from etcd all the same.
        const resourceVersion = client.followsClientGo ? undefined : "0";
        before = await client
          .get(Leases, name, { namespace, resourceVersion, signal })
          .catch(ignoreNotFound);
        if (signal.aborted) return false;
        this.hasReadLease = true;
        if (before) {
          this.observed = observe(before, this.observed, leaseDurationMs, clock.monotonic());
          if (decide(this.observed, identity, clock.monotonic()) === "wait") return false;
        }
      }

      const sentMs = clock.monotonic();
      const create = () =>
        client.create(Leases, heldLease(undefined, this.config, clock.now()), { signal });
      this.writeInDoubt = true;
      const updated =
        before &&
        (await client
          .update(Leases, heldLease(before, this.config, clock.now()), { signal })
          .catch(ignoreNotFound));
      const written = updated ?? (await create());
      if (signal.aborted) return false;

      this.writeInDoubt = false;
      this.lease = written;
      this.renewedMs = sentMs;
    } catch (error) {
      return !signal.aborted && this.failed(error);
    }

    this.observed = observe(this.lease, this.observed, leaseDurationMs, clock.monotonic());
    log.debug("lease renewed", { lease: `${namespace}/${name}` });
    return true;
  }

  private failed(error: unknown): false {
    this.lease = undefined; // forces a read before the next write
    const expected = isConflict(error) || isAlreadyExists(error);
    if (expected) {
      this.deps.log.debug("lease was updated by another candidate");
    } else {
      this.deps.log.warn("failed to acquire or renew the lease", { why: (error as Error).message });
    }
    return false;
  }

  /** Releases the lease if we hold it, so that the next leader needn't wait until it expires. */
  private async release(): Promise<"stopped"> {
    if (this.config.releaseOnCancel === false) return "stopped";

    const { client, clock, log } = this.deps;
    const { namespace, name, identity } = this.config;
    const write = async () => {
      const lease = this.writeInDoubt ? await client.get(Leases, name, { namespace }) : this.lease;
      if (lease?.spec?.holderIdentity === identity) {
        await client.update(Leases, releasedLease(lease, clock.now()));
      }
    };
    const written = write().catch((error) => {
      log.warn("could not release the lease", { why: (error as Error).message });
    });
    await raceTimeout(clock, RELEASE_TIMEOUT_MS, written);
    return "stopped";
  }
}

function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}
