import { type Clock, KeyedMutex, type Logger, type Timer } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { type FaultHost, NODE_FAULT_LEASE_MS } from "@flotilla/control/nodes.ts";
import type { ApplyFaultReply, NodeFault, PrepareFaultReply } from "@flotilla/rpc/node";

interface Entry {
  /** The fault in JSON, to notice when it changes. */
  text: string;
  injected: InjectedFault;
  /** How often the fault took effect before it last changed. */
  hitsBefore: number;
  lease: Timer | undefined;
}

/** The faults that run in this process. Calls for the same fault are serialized. */
export class LocalFaults implements FaultHost {
  private readonly create: (fault: NodeFault) => Promise<InjectedFault>;
  private readonly deps: { clock: Clock; log: Logger };
  private readonly entries = new Map<string, Entry>();
  private readonly mutex = new KeyedMutex();

  /** @param create resolves a fault's targets, and throws UsageError if there are none */
  constructor(
    create: (fault: NodeFault) => Promise<InjectedFault>,
    deps: { clock: Clock; log: Logger },
  ) {
    this.create = create;
    this.deps = deps;
  }

  async prepare(fault: NodeFault): Promise<PrepareFaultReply> {
    const { exclusive = [] } = await this.create(fault);
    return { exclusive: [...exclusive] };
  }

  apply(fault: NodeFault): Promise<ApplyFaultReply> {
    return this.mutex.runExclusive(fault.id, async () => {
      const entry = await this.getEntry(fault);
      entry.lease?.cancel();
      entry.lease = this.deps.clock.setTimeout(() => this.expire(fault), NODE_FAULT_LEASE_MS);
      await entry.injected.apply();
      return { sinceMs: Math.round(entry.injected.sinceMs ?? 0) };
    });
  }

  effect({ id }: NodeFault): Promise<Effect> {
    return this.mutex.runExclusive(id, async () => {
      const entry = this.entries.get(id);
      if (!entry) return { hits: 0, text: "nothing yet" };
      const { hits, text } = await entry.injected.effect();
      return { hits: entry.hitsBefore + hits, text };
    });
  }

  heal(fault: NodeFault): Promise<void> {
    return this.mutex.runExclusive(fault.id, async () => {
      const entry = this.entries.get(fault.id);
      await (entry?.injected ?? (await this.create(fault))).heal();
      entry?.lease?.cancel();
      this.entries.delete(fault.id);
    });
  }

  /** Heals all faults, before this process exits. */
  async healAll(): Promise<void> {
    await Promise.allSettled([...this.entries.values()].map(({ injected }) => injected.heal()));
  }

  /**
   * Returns a fault's entry, and creates it if necessary. If the fault has changed, as when a peer
   * gets another MAC address, its previous version is healed and replaced.
   */
  private async getEntry(fault: NodeFault): Promise<Entry> {
    const text = JSON.stringify(fault);
    const before = this.entries.get(fault.id);
    if (before?.text === text) return before;
    const injected = await this.create(fault);
    const hitsBefore = before ? before.hitsBefore + (await before.injected.effect()).hits : 0;
    await before?.injected.heal();
    const entry = { text, injected, hitsBefore, lease: before?.lease };
    this.entries.set(fault.id, entry);
    return entry;
  }

  private expire(fault: NodeFault): void {
    const { log } = this.deps;
    log.warn("fault lease expired", { id: fault.id });
    this.heal(fault).catch((error) => log.error("could not heal a fault", { id: fault.id, error }));
  }
}
