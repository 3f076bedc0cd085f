import { Backoff, type Clock, type Logger, type Random, randomName, type Timer } from "@flotilla/base";
import type { ActiveFault, Fault } from "@flotilla/rpc/control";
import { HealedFaultError, NoSuchFaultError, UsageError } from "../errors.ts";
import type { Effect, Injected } from "./injected.ts";
import { Leftover } from "./orphaned-fault.ts";

/** How often faults are renewed in targets that have started again, and leases are checked. */
const PERIOD_MS = 200;
const LEASE_MAX_MS = 3_600_000;
/** The live page lists all faults several times a second. To count lost packets takes a process each time, so old effects will do. */
const LISTED_MS = 2000;
/** How many faults are remembered after somebody has healed them. Their owners ask for them within seconds. */
const HEALED_MAX = 1000;
/** The time between two attempts to heal a fault. It grows up to the maximum, since a target may be gone for long. */
const RETRY = { initial_ms: PERIOD_MS, max_ms: 10_000 };
/** The end of the lease of a fault that is being healed. */
const HEALING = Number.NEGATIVE_INFINITY;

export interface FaultLeasesPorts {
  clock: Clock;
  random: Random;
  log: Logger;
  /** Finds the targets of a fault. @throws UsageError if there are none, or if this cluster can't have the fault */
  prepare: (id: string, fault: Fault) => Promise<Injected>;
  /** Names a target that may mean another one later, such as the leader. @throws UsageError if there is none */
  settle: (fault: Fault) => Promise<Fault>;
  /** Writes the faults to the disk, for the next flotillad. */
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
  /** How many requests of its owner are being answered. The lease can't expire meanwhile, since the owner only renews it afterwards. */
  answers: number;
  /** The effect that was last listed, and when. */
  listed: { effect: Effect; at_ms: number } | undefined;
  injected: Injected;
  /** The strike that is running now. Only one runs at a time, and healing waits for it. */
  striking: Promise<void> | undefined;
  /** Set while the fault is being healed. */
  ending: Promise<ActiveFault> | undefined;
  /** If healing has failed: why, and the monotonic time of the next attempt. */
  failure: { why: string; again_ms: number } | undefined;
}

/**
 * The faults of a cluster that last. Invariants:
 * 1. A fault is on the disk before it takes effect, so the next flotillad can heal it if this one dies.
 * 2. A fault stays on the disk and in the list until it is healed, also if it is left from an earlier flotillad.
 * 3. A fault whose lease isn't renewed ends by itself, so an experiment that dies leaves nothing behind.
 */
export class FaultLeases {
  private readonly ports: FaultLeasesPorts;
  private readonly entries = new Map<string, Entry>();
  /** The last faults that somebody has healed, so that their owners don't inject them again. */
  private readonly healed = new Set<string>();
  private readonly backoff: Backoff;
  private timer: Timer | undefined;

  /** @param leftovers the faults of a flotillad that has died. They stay until `healLeftovers` */
  constructor(ports: FaultLeasesPorts, leftovers: readonly SavedFault[] = []) {
    this.ports = ports;
    this.backoff = new Backoff(RETRY, ports.random);
    for (const { id, fault } of leftovers) {
      this.entries.set(id, {
        id,
        fault,
        owner: "an earlier flotillad",
        since_ms: ports.clock.now(),
        expires_ms: Number.POSITIVE_INFINITY,
        answers: 0,
        listed: undefined,
        injected: new Leftover(() => ports.prepare(id, fault)),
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
    const [since_ms, expires_ms] = [clock.now(), this.expiry(lease_ms)];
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

  private refuseOverlap({ exclusive = [] }: Injected): void {
    for (const { id, owner, injected } of this.entries.values()) {
      const taken = exclusive.find((name) => injected.exclusive?.includes(name));
      if (taken) throw new UsageError(`${taken} already has the fault ${id} of ${owner}, and can't have both at once`);
    }
  }

  /** Makes leases begin anew. @throws HealedFaultError if somebody has healed a fault, NoSuchFaultError if it ended otherwise */
  async renew(ids: readonly string[], lease_ms: number): Promise<ActiveFault[]> {
    const entries = ids.map((id) => this.find(id));
    return Promise.all(entries.map((entry) => this.answer(entry, lease_ms)));
  }

  /** Ends these faults. @throws NoSuchFaultError if one of them has ended already */
  heal(ids: readonly string[]): Promise<ActiveFault[]> {
    const entries = ids.map((id) => this.find(id));
    for (const { id } of entries) this.healed.add(id);
    for (const id of [...this.healed].slice(0, -HEALED_MAX)) this.healed.delete(id);
    return Promise.all(entries.map((entry) => this.end(entry)));
  }

  /** Ends all faults. One that can't be healed yet doesn't hinder the others, and stays in the list until it is. */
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

  /** Says for each fault that can't be healed why not. */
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
    if (!entry.listed || now_ms - entry.listed.at_ms > LISTED_MS) entry.listed = { effect: await entry.injected.effect(), at_ms: now_ms };
    return entry.listed.effect;
  }

  /** Heals the faults of a flotillad that has died. What can't be healed yet is tried again until it works. */
  async healLeftovers(): Promise<void> {
    const leftovers = [...this.entries.values()].filter(({ injected }) => injected instanceof Leftover);
    if (leftovers.length > 0) this.watch();
    await Promise.allSettled(leftovers.map((entry) => this.end(entry)));
  }

  /** Tells the owner what a fault does. The lease begins then, since a busy machine may need seconds to find that out. */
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
        if (entry.expires_ms !== HEALING) log.warn("the lease of a fault ran out", { id, owner });
        this.end(entry).catch(() => {}); // it was logged, and is tried again
        continue;
      }
      entry.striking = entry.injected
        .strike()
        .catch((error) => log.warn("could not renew a fault", { id, error }))
        .finally(() => {
          entry.striking = undefined;
        });
    }
  }

  /** Heals a fault. If that fails, its lease has run out, so `keep` tries again. */
  private end(entry: Entry): Promise<ActiveFault> {
    entry.expires_ms = HEALING;
    entry.ending ??= this.healNow(entry)
      .catch((error) => {
        entry.failure = { why: (error as Error).message, again_ms: this.ports.clock.monotonic() + this.backoff.next(entry.id) };
        this.ports.log.error("could not heal a fault, and will try again", { id: entry.id, error });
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
