import { hashKv } from "@flotilla/mvcc";
import type { BrowserCluster } from "../nodes/cluster.ts";
import type { LoggingSimulator } from "../nodes/logs.ts";

const EVERY_MS = 10_000;

/**
 * Records etcd's revision and a checksum of its keys, values and history every ten seconds. Two
 * runs of a scenario with the same seed record the same states.
 */
export function recordStates(
  simulator: LoggingSimulator,
  cluster: BrowserCluster,
): readonly string[] {
  const states: string[] = [];
  const sample = () => {
    const stores = [...cluster.members.values()]
      .map(({ running }) => running?.replica.stateMachine.store)
      .filter((store) => store !== undefined);
    const newest = stores.sort((item, other) => other.revision - item.revision)[0];
    const state = newest
      ? `revision ${newest.revision}, checksum ${hashKv(newest, 0).toString(16)}`
      : "no member runs";
    states.push(`${Math.round(simulator.nowMs / 1000)} s: ${state}`);
    simulator.after(EVERY_MS, sample);
  };
  simulator.after(EVERY_MS, sample);
  return states;
}
