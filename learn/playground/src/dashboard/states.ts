import { hashKv } from "@flotilla/mvcc";
import type { BrowserCluster } from "../nodes/cluster.ts";
import type { LoggingSimulator } from "../nodes/logs.ts";

const EVERY_MS = 10_000;

/**
 * Notes every ten seconds what the store contains: its revision, and a checksum of all keys and values with their history. Two runs
 * of a scenario with the same seed have the same states.
 */
export function noteStates(simulator: LoggingSimulator, cluster: BrowserCluster): readonly string[] {
  const states: string[] = [];
  const note = () => {
    const stores = [...cluster.members.values()].flatMap(({ running }) => running?.replica.machine.store ?? []);
    const newest = stores.sort((one, other) => other.revision - one.revision)[0];
    const state = newest ? `revision ${newest.revision}, checksum ${hashKv(newest, 0).toString(16)}` : "no member runs";
    states.push(`${Math.round(simulator.now_ms / 1000)} s: ${state}`);
    simulator.after(EVERY_MS, note);
  };
  simulator.after(EVERY_MS, note);
  return states;
}
