import type { Effect, InjectedFault } from "@flotilla/control";
import { ProcessFault_State } from "@flotilla/rpc/control";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import type { Cluster } from "../cluster/index.ts";
import { findDownByUser } from "../config/index.ts";
import { type NodeHandle, powerFailureLimit } from "../nodes/index.ts";

/** Keeps a node paused or powered off. */
export class NodePowerFault implements InjectedFault {
  private readonly cluster: Cluster;
  private readonly node: NodeHandle;
  private readonly state: ProcessFault_State;
  private hits = 0;
  private wasPaused: boolean | undefined;

  constructor(cluster: Cluster, node: NodeHandle, state: ProcessFault_State) {
    this.cluster = cluster;
    this.node = node;
    this.state = state;
  }

  async apply(): Promise<void> {
    this.wasPaused ??= this.node.state === "paused";
    if (this.node.state !== "running") return;
    if (this.state === ProcessFault_State.PAUSED) {
      await this.node.power(PowerRequest_Action.PAUSE);
    } else {
      this.cluster.setDown(this.node.name, true, "fault");
      await this.node.power(PowerRequest_Action.CUT);
    }
    this.hits += 1;
  }

  async effect(): Promise<Effect> {
    const done = this.state === ProcessFault_State.PAUSED ? "paused" : "powered off";
    const limit =
      this.state === ProcessFault_State.PAUSED ? undefined : powerFailureLimit(this.cluster);
    const text = `${done} ${this.node.name}${limit ? `, but ${limit}` : ""}`;
    return { hits: this.hits, text: this.hits > 0 ? text : `${this.node.name} was not running` };
  }

  async heal(): Promise<void> {
    if (this.node.container === "absent") return; // it starts with its container
    if (
      findDownByUser(this.cluster.state).has(this.node.name) ||
      (this.wasPaused && this.hits === 0)
    ) {
      return;
    }
    if (this.state === ProcessFault_State.PAUSED) {
      return this.node.power(PowerRequest_Action.RESUME);
    }
    this.cluster.setDown(this.node.name, false);
    await this.node.start();
  }
}
