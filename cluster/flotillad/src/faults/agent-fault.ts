import type { Clock } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import type { AgentTask } from "@flotilla/rpc/control/agent";
import type { CarriedFault, FaultAgent } from "./fault-agent.ts";

export type Task = NonNullable<AgentTask["kind"]>;

/** What the agent has to do. */
export interface AgentPlan {
  /** Differs once a target has started again. Its network or its cgroups are new then, so the fault has to begin again. */
  identity: string;
  task: () => Promise<Task>;
}

export interface AgentPorts {
  clock: Clock;
  agent: Pick<FaultAgent, "begin">;
}

/** How often the targets are looked for again. */
const LOOK_MS = 1000;

/** A fault that the fault agent carries out. */
export class AgentFault implements InjectedFault {
  private readonly id: string;
  private readonly find: () => Promise<AgentPlan>;
  private readonly ports: AgentPorts;
  private carried: { identity: string; fault: CarriedFault } | undefined;
  private looked_ms = Number.NEGATIVE_INFINITY;
  /** How often the fault took effect before it had to begin again. */
  private struckBefore = 0;
  since_ms: number | undefined;

  /** @param find looks for the targets. It throws UsageError if there are none */
  constructor(id: string, find: () => Promise<AgentPlan>, ports: AgentPorts) {
    this.id = id;
    this.find = find;
    this.ports = ports;
  }

  async strike(): Promise<void> {
    const { clock, agent } = this.ports;
    if (clock.monotonic() - this.looked_ms < LOOK_MS) return;
    this.looked_ms = clock.monotonic();
    const { identity, task } = await this.find();
    if (this.carried?.fault.isOver === false && this.carried.identity === identity) return;
    await this.heal();
    this.carried = { identity, fault: await agent.begin({ id: this.id, kind: await task() }) };
    this.since_ms ??= clock.now();
  }

  async effect(): Promise<Effect> {
    const { struck, text } = this.carried?.fault.report ?? { struck: 0, text: "" };
    return { struck: this.struckBefore + struck, text: text || "nothing yet" };
  }

  async heal(): Promise<void> {
    const { carried } = this;
    if (!carried) return;
    await carried.fault.stop();
    this.struckBefore += carried.fault.report.struck;
    this.carried = undefined;
  }
}
