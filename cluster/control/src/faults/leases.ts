import {
  Backoff,
  type Clock,
  type Logger,
  type Random,
  randomName,
  type Timer,
} from "@flotilla/base";
import type { ActiveFault, Fault } from "@flotilla/rpc/control";
import { HealedFaultError, NoSuchFaultError, UsageError } from "../errors.ts";
import type { Effect, InjectedFault } from "./injected.ts";
import { OrphanedFault } from "./orphaned-fault.ts";

/** Interval at which faults are reapplied and leases are checked. */
const PERIOD_MS = 200;
const MAX_LEASE_MS = 3_600_000;
/**
 * How long `list` caches effects. The dashboard lists faults several times a second, and counting
 * dropped packets spawns a process.
 */
const EFFECT_CACHE_MS = 2000;
/** Number of healed fault IDs to remember. Owners try to renew them within seconds. */
const MAX_HEALED = 1000;
/** Backoff between heal attempts. A target may be unavailable for a long time. */
const RETRY = { initialMs: PERIOD_MS, maxMs: 10_000 };
/** The expiry time of a fault that is being healed. */
const HEALING = Number.NEGATIVE_INFINITY;

export interface FaultLeasesDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  /**
   * Resolves the fault's targets.
   * @throws UsageError if there are none, or if this cluster doesn't support the fault
   */
  prepare: (id: string, fault: Fault) => Promise<InjectedFault>;
  /**
   * Replaces an alias that can change over time, such as the leader, with a fixed target.
   * @throws UsageError if there is none
   */
  pinTarget: (fault: Fault) => Promise<Fault>;
  /** Persists the faults for the next flotillad. */
  save: (faults: readonly SavedFault[]) => void;
}

export interface SavedFault {
  id: string;
  fault: Fault;
}

interface Entry extends SavedFault {
  owner: string;
  sinceMs: number;
  /** When the lease expires, on the monotonic clock. */
  expiresMs: number;
  /**
   * Number of the owner's requests in flight. The lease can't expire meanwhile, since the owner
   * only renews after the response.
   */
  requestsInFlight: number;
  /** The effect that `list` has cached. */
  cached: { effect: Effect; atMs: number } | undefined;
  injected: InjectedFault;
  /** The `apply` call in flight. Calls are serialized, and healing waits for them. */
  applying: Promise<void> | undefined;
  /** The attempt to heal the fault that is in progress, if any. */
  healing: Promise<ActiveFault> | undefined;
  /** The last heal error, and the monotonic time of the next retry. */
  failure: { why: string; retryAtMs: number } | undefined;
}

/**
 * The active faults of a cluster. Invariants:
 * 1. A fault is persisted before it takes effect, so the next flotillad can heal it if this one
 *    crashes.
 * 2. A fault stays on disk and in the list until it is healed, even if a previous flotillad
 *    injected it.
 * 3. A fault is healed when its lease expires, so a crashed experiment leaves nothing behind.
 */
export class FaultLeases {
  private readonly deps: FaultLeasesDeps;
  private readonly entries = new Map<string, Entry>();
  /**
   * IDs of the faults most recently healed on request, so that their owners don't reinject them.
   */
  private readonly healed = new Set<string>();
  private readonly backoff: Backoff;
  private timer: Timer | undefined;

  /**
   * Creates the list of faults, with an entry for each orphan.
   * @param orphans the faults of a flotillad that crashed. They stay until `healOrphans`
   */
  constructor(deps: FaultLeasesDeps, orphans: readonly SavedFault[] = []) {
    this.deps = deps;
    this.backoff = new Backoff(RETRY, deps.random);
    for (const { id, fault } of orphans) {
      this.entries.set(id, {
        id,
        fault,
        owner: "an earlier flotillad",
        sinceMs: deps.clock.now(),
        expiresMs: Number.POSITIVE_INFINITY,
        requestsInFlight: 0,
        cached: undefined,
        injected: new OrphanedFault(() => deps.prepare(id, fault)),
        applying: undefined,
        healing: undefined,
        failure: undefined,
      });
    }
  }

  async inject(requested: Fault, owner: string, leaseMs: number): Promise<ActiveFault> {
    const { clock, random, log } = this.deps;
    const id = randomName(random);
    const fault = await this.deps.pinTarget(requested);
    const injected = await this.deps.prepare(id, fault);
    this.rejectConflicts(injected);

    const sinceMs = clock.now();
    const expiresMs = this.expiry(leaseMs);
    const entry: Entry = {
      id,
      fault,
      owner,
      sinceMs,
      expiresMs,
      requestsInFlight: 0,
      cached: undefined,
      injected,
      applying: undefined,
      healing: undefined,
      failure: undefined,
    };
    this.entries.set(id, entry);
    this.startTimer();

    try {
      this.save();
      entry.applying = injected.apply();
      await entry.applying;
    } catch (error) {
      entry.applying = undefined;
      // A failure is logged and retried, and must not hide why the fault failed.
      await Promise.allSettled([this.startHealing(entry)]);
      throw error;
    }

    entry.applying = undefined;
    entry.sinceMs = injected.sinceMs ?? sinceMs;
    log.warn("injected a fault", { id, owner, fault });
    return this.respond(entry, leaseMs);
  }

  private rejectConflicts({ exclusive = [], shared = [] }: InjectedFault): void {
    for (const { id, owner, injected } of this.entries.values()) {
      const taken =
        [...exclusive, ...shared].find((name) => injected.exclusive?.includes(name)) ??
        exclusive.find((name) => injected.shared?.includes(name));
      if (taken) {
        throw new UsageError(
          `${taken} already has the fault ${id} of ${owner}, and can't have both at once`,
        );
      }
    }
  }

  /**
   * Renews leases.
   * @throws HealedFaultError if a fault was healed on request, NoSuchFaultError if it is unknown or
   *   expired
   */
  async renew(ids: readonly string[], leaseMs: number): Promise<ActiveFault[]> {
    const entries = ids.map((id) => this.find(id));
    return Promise.all(entries.map((entry) => this.respond(entry, leaseMs)));
  }

  /**
   * Heals these faults.
   * @throws NoSuchFaultError if one of them is no longer active
   */
  heal(ids: readonly string[]): Promise<ActiveFault[]> {
    const entries = ids.map((id) => this.find(id));
    for (const { id } of entries) this.healed.add(id);
    for (const id of [...this.healed].slice(0, -MAX_HEALED)) this.healed.delete(id);
    return Promise.all(entries.map((entry) => this.startHealing(entry)));
  }

  /**
   * Heals all faults. One that fails to heal doesn't block the others, and stays in the list until
   * a retry succeeds.
   */
  async healAll(): Promise<{ faults: ActiveFault[]; problems: string[] }> {
    const ids = [...this.entries.keys()];
    const results = await Promise.allSettled(ids.map(async (id) => this.heal([id])));
    const faults: ActiveFault[] = [];
    const problems: string[] = [];
    for (const [i, result] of results.entries()) {
      if (result.status === "fulfilled") {
        faults.push(...result.value);
      } else {
        problems.push(
          `could not heal ${ids[i]}, and will retry: ${(result.reason as Error).message}`,
        );
      }
    }
    return { faults, problems };
  }

  /** Returns one message for each fault that failed to heal. */
  problems(): string[] {
    return [...this.entries.values()]
      .filter(({ failure }) => failure !== undefined)
      .map(
        ({ id, owner, failure }) =>
          `the fault ${id} of ${owner} could not be healed, and will be retried: ${failure!.why}`,
      );
  }

  /** Returns all faults. Their effects may be two seconds old. */
  list(): Promise<ActiveFault[]> {
    const describe = async (entry: Entry) =>
      this.describe(entry, await this.recentEffect(entry), entry.expiresMs);
    return Promise.all([...this.entries.values()].map(describe));
  }

  private async recentEffect(entry: Entry): Promise<Effect> {
    const nowMs = this.deps.clock.monotonic();
    if (!entry.cached || nowMs - entry.cached.atMs > EFFECT_CACHE_MS) {
      entry.cached = { effect: await entry.injected.effect(), atMs: nowMs };
    }
    return entry.cached.effect;
  }

  /** Heals the faults of a flotillad that crashed. Failures are retried indefinitely. */
  async healOrphans(): Promise<void> {
    const orphans = [...this.entries.values()].filter(
      ({ injected }) => injected instanceof OrphanedFault,
    );
    if (orphans.length > 0) this.startTimer();
    await Promise.allSettled(orphans.map((entry) => this.startHealing(entry)));
  }

  /**
   * Builds the response to the owner, and only then starts the lease: reading the effect can take
   * seconds on a loaded host.
   */
  private async respond(entry: Entry, leaseMs: number): Promise<ActiveFault> {
    entry.requestsInFlight += 1;
    try {
      const effect = await entry.injected.effect();
      return this.describe(entry, effect, this.expiry(leaseMs));
    } finally {
      entry.requestsInFlight -= 1;
      if (entry.expiresMs !== HEALING) entry.expiresMs = this.expiry(leaseMs);
    }
  }

  private expiry(leaseMs: number): number {
    return this.deps.clock.monotonic() + Math.min(leaseMs, MAX_LEASE_MS);
  }

  private find(id: string): Entry {
    const entry = this.entries.get(id);
    if (entry) return entry;
    if (this.healed.has(id)) throw new HealedFaultError(`the fault "${id}" was healed already`);
    throw new NoSuchFaultError(`there is no fault "${id}", or its lease expired`);
  }

  private reconcile(): void {
    const { clock, log } = this.deps;
    for (const entry of this.entries.values()) {
      const { id, owner } = entry;
      if (entry.healing || entry.applying) continue;
      if (clock.monotonic() >= entry.expiresMs && entry.requestsInFlight === 0) {
        if (entry.failure && clock.monotonic() < entry.failure.retryAtMs) continue;
        if (entry.expiresMs !== HEALING) log.warn("fault lease expired", { id, owner });
        this.startHealing(entry).catch(() => {}); // already logged, and will be retried
        continue;
      }
      entry.applying = entry.injected
        .apply()
        .catch((error) => log.warn("could not reapply a fault", { id, error }))
        .finally(() => {
          entry.applying = undefined;
        });
    }
  }

  /** Heals a fault. If that fails, the lease counts as expired, so `reconcile` retries. */
  private startHealing(entry: Entry): Promise<ActiveFault> {
    entry.expiresMs = HEALING;
    entry.healing ??= this.healNow(entry)
      .catch((error) => {
        entry.failure = {
          why: (error as Error).message,
          retryAtMs: this.deps.clock.monotonic() + this.backoff.next(entry.id),
        };
        this.deps.log.error("could not heal a fault, will retry", { id: entry.id, error });
        throw error;
      })
      .finally(() => {
        entry.healing = undefined;
      });
    return entry.healing;
  }

  private startTimer(): void {
    this.timer ??= this.deps.clock.setInterval(() => this.reconcile(), PERIOD_MS);
  }

  private async healNow(entry: Entry): Promise<ActiveFault> {
    await entry.applying;
    const effect = await entry.injected.effect();
    await entry.injected.heal();
    this.entries.delete(entry.id);
    this.backoff.reset(entry.id);
    this.save();
    if (this.entries.size === 0) {
      this.timer?.cancel();
      this.timer = undefined;
    }
    this.deps.log.info("healed a fault", { id: entry.id, effect: effect.text });
    return this.describe(entry, effect, entry.expiresMs);
  }

  private save(): void {
    this.deps.save([...this.entries.values()].map(({ id, fault }) => ({ id, fault })));
  }

  private describe(
    { id, fault, owner, sinceMs }: Entry,
    { hits, text }: Effect,
    expiresMs: number,
  ): ActiveFault {
    const { clock } = this.deps;
    const remainingMs = Math.max(0, expiresMs - clock.monotonic());
    return { id, fault, owner, sinceMs, expiresMs: clock.now() + remainingMs, hits, effect: text };
  }
}
