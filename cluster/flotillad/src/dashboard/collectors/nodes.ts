import type { Sources } from "@flotilla/dashboard-server/core.ts";
import { entriesOf, type Key, type NodeEntry } from "@flotilla/recording";
import type { Cluster } from "../../cluster/index.ts";

/**
 * Records the state of each node, including Node objects that flotillad doesn't manage: simulated nodes, and those that users have joined.
 */
export function recordNodes({ clock, live, nodes }: Sources, cluster: Cluster): void {
  const managed = cluster.all().map(({ name, state, context }): [string, NodeEntry] => {
    const { role, address } = context.node;
    const { address: _, ...node } = nodes.get(name) ?? { address };
    return [name, { role, address, state, ...node }];
  });
  const joined = [...nodes].filter(([name]) => !cluster.node(name));
  const others = joined.map(([name, node]): [string, NodeEntry] => [name, { role: "worker", state: "running", ...node }]);
  const existing = new Set<Key>();
  for (const [name, entry] of [...managed, ...others]) {
    const key: Key<"node"> = `node/${name}`;
    existing.add(key);
    const before = live.get(key);
    live.set(key, entry);
    if (before && before.state !== entry.state) live.report({ type: "node-changed", at: clock.now(), node: key, state: entry.state });
  }
  for (const [key] of [...entriesOf(live.table, "node")]) if (!existing.has(key)) live.delete(key);
}
