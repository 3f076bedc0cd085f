import type { Sources } from "@flotilla/dashboard-server/core.ts";
import { entriesOf, type Key, type MachineEntry } from "@flotilla/recording";
import type { Cluster } from "../../cluster/index.ts";

/**
 * Records the state of each node, including Node objects that flotillad doesn't manage: simulated nodes, and those that users have joined.
 */
export function recordNodes({ clock, live, nodes }: Sources, cluster: Cluster): void {
  const ours = cluster.all().map(({ name, state, context }): [string, MachineEntry] => {
    const { role, address } = context.machine;
    const { address: _, ...node } = nodes.get(name) ?? { address };
    return [name, { role, address, state, ...node }];
  });
  const joined = [...nodes].filter(([name]) => !cluster.machine(name));
  const others = joined.map(([name, node]): [string, MachineEntry] => [name, { role: "worker", state: "running", ...node }]);
  const present = new Set<Key>();
  for (const [name, entry] of [...ours, ...others]) {
    const key: Key<"machine"> = `machine/${name}`;
    present.add(key);
    const before = live.get(key);
    live.set(key, entry);
    if (before && before.state !== entry.state) live.report({ type: "machine-changed", at: clock.now(), machine: key, state: entry.state });
  }
  for (const [key] of [...entriesOf(live.table, "machine")]) if (!present.has(key)) live.delete(key);
}
