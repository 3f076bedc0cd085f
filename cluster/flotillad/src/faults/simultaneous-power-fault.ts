import { allOrFirstError } from "@flotilla/base";
import type { Effect, InjectedFault } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import { PowerRequest_Action as Action } from "@flotilla/rpc/node";
import type { Cluster } from "../cluster/index.ts";
import { type DownNodes, findDownByUser } from "../config/index.ts";
import type { NodeHandle } from "../nodes/index.ts";

type PowerRecord = Pick<Cluster, "setDown"> & { state: DownNodes };

export type PoweredNode = Pick<
  NodeHandle,
  "name" | "state" | "container" | "frozenMs" | "power" | "start"
>;

/**
 * Cuts the power of several nodes at the same instant. Each agent needs a different time for that,
 * in which the others could notice a silent peer and react, for example by saving their state. So
 * all nodes are frozen first, which only takes one signal for each process.
 */
export class SimultaneousPowerFault implements InjectedFault {
  sinceMs: number | undefined;
  private readonly cluster: PowerRecord;
  private readonly nodes: readonly PoweredNode[];
  private readonly limit: string | undefined;
  /** The time between the first and the last node's freeze. */
  private spreadMs = 0;
  private wasRefused = false;

  /** @param limit how the failure differs from a real one in this cluster */
  constructor(cluster: PowerRecord, nodes: readonly PoweredNode[], limit: string | undefined) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.limit = limit;
  }

  async apply(): Promise<void> {
    if (this.sinceMs === undefined) await this.freeze();
    const powered = this.nodes.filter(({ state }) => state !== "dead");
    for (const { name } of powered) this.cluster.setDown(name, true, "fault");
    await allOrFirstError(powered.map((node) => node.power(Action.CUT)));
  }

  async effect(): Promise<Effect> {
    if (this.sinceMs === undefined) return { hits: 0, text: "nothing yet" };
    const names = this.nodes.map(({ name }) => name).join(", ");
    const text = `powered off ${names} within ${Math.floor(this.spreadMs) + 1} ms of each other${this.limit ? `, but ${this.limit}` : ""}`;
    return { hits: this.nodes.length, text };
  }

  async heal(): Promise<void> {
    if (this.wasRefused) return;
    const restore = async (node: PoweredNode) => {
      if (node.container === "absent") return; // it starts with its container
      this.cluster.setDown(node.name, false);
      await node.start();
      // The fault failed after the freeze.
      if (node.state === "paused") await node.power(Action.RESUME);
    };
    const keptDown = findDownByUser(this.cluster.state);
    await allOrFirstError(this.nodes.filter(({ name }) => !keptDown.has(name)).map(restore));
  }

  private async freeze(): Promise<void> {
    const { nodes } = this;
    const stopped = nodes.find(({ state }) => state !== "running");
    this.wasRefused = stopped !== undefined;
    if (stopped) throw new UsageError(`${stopped.name} is not running`);
    await allOrFirstError(nodes.map((node) => node.power(Action.PREPARE_FREEZE)));
    await allOrFirstError(nodes.map((node) => node.power(Action.FREEZE)));
    const timesMs = nodes.map(({ frozenMs }) => frozenMs);
    this.sinceMs = Math.round(Math.min(...timesMs));
    this.spreadMs = Math.max(...timesMs) - Math.min(...timesMs);
  }
}
