import { allOrFirstError, type Clock } from "@flotilla/base";
import { NodeAgentService as Agent, type NodeFault } from "@flotilla/rpc/node";
import type { Effect, InjectedFault } from "../faults/injected.ts";
import { type AgentNode, type FaultHost, NODE_FAULT_LEASE_MS } from "./agent-node.ts";

/** The part of a fault that runs on one host. */
export interface Share {
  /** The name of the node, or "gateway". */
  name: string;
  host: FaultHost;
  fault: NodeFault;
}

export interface SharedFaultOptions {
  /** Returns the current shares. It is called before each round, because nodes come and go. */
  shares: () => Share[] | Promise<Share[]>;
  /** The minimum time between two rounds. */
  interval_ms: number;
  /** By default the texts are listed. */
  combine?: (effects: readonly (Effect & { name: string })[]) => Effect;
}

/** Runs faults in a node's agent. They end with the node's container. */
export const agentHost = (node: AgentNode): FaultHost => ({
  prepare: (fault) => node.call(Agent.prepareFault, fault),
  apply: (fault) => node.call(Agent.applyFault, fault),
  effect: (fault) => node.call(Agent.faultEffect, fault),
  async heal(fault) {
    if (node.container !== "absent") await node.call(Agent.healFault, fault);
  },
});

export const totalHits = (effects: readonly Effect[]): number => effects.reduce((sum, { hits }) => sum + hits, 0);

const listEffects = (effects: readonly Effect[]): Effect => ({
  hits: totalHits(effects),
  text: [...new Set(effects.map(({ text }) => text))].join("; ") || "nothing yet",
});

/** A fault whose shares run on nodes and on the gateway. */
export class SharedFault implements InjectedFault {
  exclusive: readonly string[] = [];
  since_ms: number | undefined;
  private readonly options: SharedFaultOptions;
  private readonly clock: Clock;
  /** Every share that may be in effect, with its last known effect. */
  private readonly applied = new Map<string, Share & { effect?: Effect }>();
  private applied_ms = Number.NEGATIVE_INFINITY;

  /** @throws UsageError if a host refuses its share */
  static async prepare(options: SharedFaultOptions, clock: Clock): Promise<SharedFault> {
    const shared = new SharedFault(options, clock);
    const replies = await Promise.all((await options.shares()).map(({ host, fault }) => host.prepare(fault)));
    shared.exclusive = replies.flatMap(({ exclusive }) => exclusive);
    return shared;
  }

  private constructor(options: SharedFaultOptions, clock: Clock) {
    this.options = options;
    this.clock = clock;
  }

  async apply(): Promise<void> {
    if (this.clock.monotonic() - this.applied_ms < this.options.interval_ms) return;
    this.applied_ms = this.clock.monotonic();
    const shares = await this.options.shares();
    for (const share of shares) this.applied.set(share.name, { ...this.applied.get(share.name), ...share });
    const replies = await allOrFirstError(shares.map(({ host, fault }) => host.apply(fault)));
    this.since_ms ??= Math.max(0, ...replies.map(({ sinceMs }) => sinceMs)) || undefined;
  }

  async effect(): Promise<Effect> {
    const shares = [...this.applied.values()];
    // What a host has reported still counts if it doesn't respond, or has restarted since.
    await Promise.allSettled(
      shares.map(async (share) => {
        const effect = await share.host.effect(share.fault);
        if (effect.hits >= (share.effect?.hits ?? 0)) share.effect = effect;
      }),
    );
    const { combine = listEffects } = this.options;
    return combine(shares.flatMap(({ name, effect }) => (effect ? [{ name, ...effect }] : [])));
  }

  async heal(): Promise<void> {
    // If this one was never applied, a previous flotillad may have done it.
    const shares = this.applied.size > 0 ? [...this.applied.values()] : await this.options.shares();
    await allOrFirstError(shares.map(({ host, fault }) => host.heal(fault))).catch((error) => {
      // By now an agent that can't be reached has healed its share itself, unless its host is gone.
      if (this.applied.size === 0 || this.clock.monotonic() - this.applied_ms < 2 * NODE_FAULT_LEASE_MS) throw error;
    });
  }
}
