import { allOrFirstError, type Clock } from "@flotilla/base";
import { NodeAgentService as Agent, type NodeFault } from "@flotilla/rpc/node";
import type { Effect, InjectedFault } from "../faults/injected.ts";
import { type AgentNode, type FaultHost, NODE_FAULT_LEASE_MS } from "./agent-node.ts";

/** The part of a fault that runs on one host. */
export interface FaultPart {
  /** The name of the node, or "gateway". */
  name: string;
  host: FaultHost;
  fault: NodeFault;
}

export interface DistributedFaultOptions {
  /** Returns the current parts. It is called before each round, because nodes come and go. */
  parts: () => FaultPart[] | Promise<FaultPart[]>;
  /** The minimum time between two rounds. */
  intervalMs: number;
  /**
   * Combines the parts' effects into one. By default, their hits are added up and their texts are
   * listed.
   */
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

export const totalHits = (effects: readonly Effect[]): number =>
  effects.reduce((sum, { hits }) => sum + hits, 0);

const listEffects = (effects: readonly Effect[]): Effect => ({
  hits: totalHits(effects),
  text: [...new Set(effects.map(({ text }) => text))].join("; ") || "nothing yet",
});

/** A fault whose parts run on nodes and on the gateway. */
export class DistributedFault implements InjectedFault {
  exclusive: readonly string[] = [];
  sinceMs: number | undefined;
  private readonly options: DistributedFaultOptions;
  private readonly clock: Clock;
  /** Every part that may be in effect, with its last known effect. */
  private readonly applied = new Map<string, FaultPart & { effect?: Effect }>();
  private appliedMs = Number.NEGATIVE_INFINITY;

  /**
   * Creates a fault after each host has checked its part. It isn't applied yet.
   * @throws UsageError if a host refuses its part
   */
  static async prepare(options: DistributedFaultOptions, clock: Clock): Promise<DistributedFault> {
    const distributed = new DistributedFault(options, clock);
    const replies = await Promise.all(
      (await options.parts()).map(({ host, fault }) => host.prepare(fault)),
    );
    distributed.exclusive = replies.flatMap(({ exclusive }) => exclusive);
    return distributed;
  }

  private constructor(options: DistributedFaultOptions, clock: Clock) {
    this.options = options;
    this.clock = clock;
  }

  async apply(): Promise<void> {
    if (this.clock.monotonic() - this.appliedMs < this.options.intervalMs) return;
    this.appliedMs = this.clock.monotonic();
    const parts = await this.options.parts();
    for (const part of parts) {
      this.applied.set(part.name, { ...this.applied.get(part.name), ...part });
    }
    const replies = await allOrFirstError(parts.map(({ host, fault }) => host.apply(fault)));
    this.sinceMs ??= Math.max(0, ...replies.map(({ sinceMs }) => sinceMs)) || undefined;
  }

  async effect(): Promise<Effect> {
    const parts = [...this.applied.values()];
    // What a host has reported still counts if it doesn't respond, or has restarted since.
    await Promise.allSettled(
      parts.map(async (part) => {
        const effect = await part.host.effect(part.fault);
        if (effect.hits >= (part.effect?.hits ?? 0)) part.effect = effect;
      }),
    );
    const { combine = listEffects } = this.options;
    return combine(
      parts
        .map(({ name, effect }) => effect && { name, ...effect })
        .filter((effect) => effect !== undefined),
    );
  }

  async heal(): Promise<void> {
    // If this one was never applied, a previous flotillad may have done it.
    const parts = this.applied.size > 0 ? [...this.applied.values()] : await this.options.parts();
    await allOrFirstError(parts.map(({ host, fault }) => host.heal(fault))).catch((error) => {
      // By now an agent that can't be reached has healed its part itself, unless its host is gone.
      if (
        this.applied.size === 0 ||
        this.clock.monotonic() - this.appliedMs < 2 * NODE_FAULT_LEASE_MS
      ) {
        throw error;
      }
    });
  }
}
