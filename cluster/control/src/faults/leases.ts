import { Backoff, type Clock, type Logger, type Random, randomName, type Timer } from "@flotilla/base";
import type { ActiveFault, Fault } from "@flotilla/rpc/control";
import { HealedFaultError, NoSuchFaultError, UsageError } from "../errors.ts";
import type { Effect, InjectedFault } from "./injected.ts";
import { OrphanedFault } from "./orphaned-fault.ts";

/** Interval at which faults are reapplied and leases are checked. */
const PERIOD_MS = 200;
const LEASE_MAX_MS = 3_600_000;
/** How long `list` caches effects. The dashboard lists faults several times a second, and counting dropped packets spawns a process. */
const EFFECT_CACHE_MS = 2000;
/** Number of healed fault IDs to remember. Owners try to renew them within seconds. */
const HEALED_MAX = 1000;
/** Backoff between heal attempts. A target may be unavailable for a long time. */
const RETRY = { initial_ms: PERIOD_MS, max_ms: 10_000 };
/** The expiry time of a fault that is being healed. */
const HEALING = Number.NEGATIVE_INFINITY;

export interface FaultLeasesDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  /** Resolves the fault's targets. @throws UsageError if there are none, or if this cluster doesn't support the fault */
  prepare: (id: string, fault: Fault) => Promise<InjectedFault>;
  /** Replaces an alias that can change over time, such as the leader, with a fixed target. @throws UsageError if there is none */
  settle: (fault: Fault) => Promise<Fault>;
  /** Persists the faults for the next flotillad. */
  save: (faults: readonly SavedFault[]) => void;
}

export interface SavedFault {
  id: string;
  fault: Fault;
}

interface Entry extends SavedFault {
  owner: string;
  since_ms: number;
  /** On the monotonic clock. */
  expires_ms: number;
  /** Number of the owner's requests in flight. The lease can't expire meanwhile, since the owner only renews after the response. */
  answers: number;
  /** The effect that `list` has cached. */
  listed: { effect: Effect; at_ms: number } | undefined;
  injected: InjectedFault;
  /** The `apply` call in flight. Calls are serialized, and healing waits for them. */
  striking: Promise<void> | undefined;
  /** Set while the fault is being healed. */
  ending: Promise<ActiveFault> | undefined;
  /** The last heal error, and the monotonic time of the next retry. */
  failure: { why: string; again_ms: number } | undefined;
}

/**
 * The active faults of a cluster. Invariants:
 * 1. A fault is persisted before it takes effect, so the next flotillad can heal it if this one crashes.
 * 2. A fault stays on disk and in the list until it is healed, even if a previous flotillad injected it.
 * 3. A fault is healed when its lease expires, so a crashed experiment leaves nothing behind.
 */
export class FaultLeases {
  private readonly ports: FaultLeasesDeps;
  private readonly entries = new Map<string, Entry>();
  /** IDs of the faults most recently healed on request, so that their owners don't reinject them. */
  private readonly healed = new Set<string>();
  private readonly backoff: Backoff;
  private timer: Timer | undefined;

  /** @param orphans the faults of a flotillad that crashed. They stay until `healOrphans` */
  constructor(deps: FaultLeasesDeps, orphans: readonly SavedFault[] = []) {
    this.ports = deps;
    this.backoff = new Backoff(RETRY, deps.random);
    for (const { id, fault } of orphans) {
      this.entries.set(id, {
        id,
        fault,
        owner: "an earlier flotillad",
        since_ms: deps.clock.now(),
        expires_ms: Number.POSITIVE_INFINITY,
        answers: 0,
        listed: undefined,
        injected: new OrphanedFault(() => deps.prepare(id, fault)),
        striking: undefined,
        ending: undefined,
        failure: undefined,
      });
    }
  }

  async inject(wanted: Fault, owner: string, lease_ms: number): Promise<ActiveFault> {
    const { clock, random, log } = this.ports;
    const id = randomName(random);
    const fault = await this.ports.settle(wanted);
    const injected = await this.ports.prepare(id, fault);
    this.refuseOverlap(injected);
    const since_ms = clock.now();
    const expires_ms = this.expiry(lease_ms);
    const entry: Entry = {
      id,
      fault,
      owner,
      since_ms,
      expires_ms,
      answers: 0,
      listed: undefined,
      injected,
      striking: undefined,
      ending: undefined,
      failure: undefined,
    };
    this.entries.set(id, entry);
    this.watch();
    try {
      this.save();
      entry.striking = injected.strike();
      await entry.striking;
    } catch (error) {
      entry.striking = undefined;
      await Promise.allSettled([this.end(entry)]); // a failure is logged and retried, and must not hide why the fault failed
      throw error;
    }
    entry.striking = undefined;
    entry.since_ms = injected.since_ms ?? since_ms;
    log.warn("injected a fault", { id, owner, fault });
    return this.answer(entry, lease_ms);
  }

  private refuseOverlap({ exclusive = [] }: InjectedFault): void {
    for (const { id, owner, injected } of this.entries.values()) {
      const taken = exclusive.find((name) => injected.exclusive?.includes(name));
      if (taken) throw new UsageError(`${taken} already has the fault ${id} of ${owner}, and can't have both at once`);
    }
  }

  /** Renews leases. @throws HealedFaultError if a fault was healed on request, NoSuchFaultError if it is unknown or expired */
  async renew(ids: readonly string[], lease_ms: number): Promise<ActiveFault[]> {
    const entries = ids.map((id) => this.find(id));
    return Promise.all(entries.map((entry) => this.answer(entry, lease_ms)));
  }

  /** Heals these faults. @throws NoSuchFaultError if one of them is no longer active */
  heal(ids: readonly string[]): Promise<ActiveFault[]> {
    const entries = ids.map((id) => this.find(id));
    for (const { id } of entries) this.healed.add(id);
    for (const id of [...this.healed].slice(0, -HEALED_MAX)) this.healed.delete(id);
    return Promise.all(entries.map((entry) => this.end(entry)));
  }

  /** Heals all faults. One that fails to heal doesn't block the others, and stays in the list until a retry succeeds. */
  async healAll(): Promise<{ faults: ActiveFault[]; problems: string[] }> {
    const ids = [...this.entries.keys()];
    const results = await Promise.allSettled(ids.map(async (id) => this.heal([id])));
    return {
      faults: results.flatMap((result) => (result.status === "fulfilled" ? result.value : [])),
      problems: results.flatMap((result, i) =>
        result.status === "rejected" ? [`could not heal ${ids[i]}, and will retry: ${(result.reason as Error).message}`] : [],
      ),
    };
  }

  /** Returns one message for each fault that failed to heal. */
  problems(): string[] {
    return [...this.entries.values()].flatMap(({ id, owner, failure }) =>
      failure ? [`the fault ${id} of ${owner} could not be healed, and will be retried: ${failure.why}`] : [],
    );
  }

  /** Returns all faults. Their effects may be two seconds old. */
  list(): Promise<ActiveFault[]> {
    const describe = async (entry: Entry) => this.describe(entry, await this.recentEffect(entry), entry.expires_ms);
    return Promise.all([...this.entries.values()].map(describe));
  }

  private async recentEffect(entry: Entry): Promise<Effect> {
    const now_ms = this.ports.clock.monotonic();
    if (!entry.listed || now_ms - entry.listed.at_ms > EFFECT_CACHE_MS)
      entry.listed = { effect: await entry.injected.effect(), at_ms: now_ms };
    return entry.listed.effect;
  }

  /** Heals the faults of a flotillad that crashed. Failures are retried indefinitely. */
  async healLeftovers(): Promise<void> {
    const orphans = [...this.entries.values()].filter(({ injected }) => injected instanceof OrphanedFault);
    if (orphans.length > 0) this.watch();
    await Promise.allSettled(orphans.map((entry) => this.end(entry)));
  }

  /** Builds the response to the owner, and only then starts the lease: reading the effect can take seconds on a loaded host. */
  private async answer(entry: Entry, lease_ms: number): Promise<ActiveFault> {
    entry.answers += 1;
    try {
      const effect = await entry.injected.effect();
      return this.describe(entry, effect, this.expiry(lease_ms));
    } finally {
      entry.answers -= 1;
      if (entry.expires_ms !== HEALING) entry.expires_ms = this.expiry(lease_ms);
    }
  }

  private expiry(lease_ms: number): number {
    return this.ports.clock.monotonic() + Math.min(lease_ms, LEASE_MAX_MS);
  }

  private find(id: string): Entry {
    const entry = this.entries.get(id);
    if (entry) return entry;
    if (this.healed.has(id)) throw new HealedFaultError(`the fault "${id}" was healed already`);
    throw new NoSuchFaultError(`there is no fault "${id}", or its lease expired`);
  }

  private keep(): void {
    const { clock, log } = this.ports;
    for (const entry of this.entries.values()) {
      const { id, owner } = entry;
      if (entry.ending || entry.striking) continue;
      if (clock.monotonic() >= entry.expires_ms && entry.answers === 0) {
        if (entry.failure && clock.monotonic() < entry.failure.again_ms) continue;
        if (entry.expires_ms !== HEALING) log.warn("fault lease expired", { id, owner });
        this.end(entry).catch(() => {}); // already logged, and will be retried
        continue;
      }
      entry.striking = entry.injected
        .strike()
        .catch((error) => log.warn("could not reapply a fault", { id, error }))
        .finally(() => {
          entry.striking = undefined;
        });
    }
  }

  /** Heals a fault. If that fails, the lease counts as expired, so `reconcile` retries. */
  private end(entry: Entry): Promise<ActiveFault> {
    entry.expires_ms = HEALING;
    entry.ending ??= this.healNow(entry)
      .catch((error) => {
        entry.failure = { why: (error as Error).message, again_ms: this.ports.clock.monotonic() + this.backoff.next(entry.id) };
        this.ports.log.error("could not heal a fault, will retry", { id: entry.id, error });
        throw error;
      })
      .finally(() => {
        entry.ending = undefined;
      });
    return entry.ending;
  }

  private watch(): void {
    this.timer ??= this.ports.clock.setInterval(() => this.keep(), PERIOD_MS);
  }

  private async healNow(entry: Entry): Promise<ActiveFault> {
    await entry.striking;
    const effect = await entry.injected.effect();
    await entry.injected.heal();
    this.entries.delete(entry.id);
    this.backoff.reset(entry.id);
    this.save();
    if (this.entries.size === 0) {
      this.timer?.cancel();
      this.timer = undefined;
    }
    this.ports.log.info("healed a fault", { id: entry.id, effect: effect.text });
    return this.describe(entry, effect, entry.expires_ms);
  }

  private save(): void {
    this.ports.save([...this.entries.values()].map(({ id, fault }) => ({ id, fault })));
  }

  private describe({ id, fault, owner, since_ms }: Entry, { struck, text }: Effect, expires_ms: number): ActiveFault {
    const { clock } = this.ports;
    const left_ms = Math.max(0, expires_ms - clock.monotonic());
    return { id, fault, owner, sinceMs: since_ms, expiresMs: clock.now() + left_ms, struck, effect: text };
  }
}
