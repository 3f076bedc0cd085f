import { getRole } from "@flotilla/cluster-spec";
import type { NodeState, Sources } from "@flotilla/dashboard-server/core.ts";
import type { Key, NodeEntry } from "@flotilla/recording";
import type { Cluster } from "../../cluster/index.ts";

/** What flotillad itself knows about a node. */
type Managed = Pick<NodeEntry, "role" | "state"> &
  Partial<Pick<NodeEntry, "address" | "pool" | "zone">>;

/**
 * Returns a function that records the state of each node: real nodes, hollow nodes, and Node
 * objects that flotillad doesn't manage, such as those that users have joined. It runs many times a
 * second, so it skips the nodes that haven't changed.
 */
export function nodeRecorder({ clock, live, nodes }: Sources): (cluster: Cluster) => void {
  const recorded = new Map<string, Managed & { fromApi: NodeState | undefined; round: number }>();
  let round = 0;

  const record = (name: string, managed: Managed) => {
    const { role, state } = managed;
    const fromApi = nodes.get(name);
    const before = recorded.get(name);
    if (before?.state === state && before.role === role && before.fromApi === fromApi) {
      before.round = round;
      return;
    }

    recorded.set(name, { role, state, fromApi, round });
    const key: Key<"node"> = `node/${name}`;
    live.set(key, { address: "", ...fromApi, ...managed });
    // Hollow nodes fail by the thousand, and the fault or the action has an event already.
    if (before && before.state !== state && !managed.pool) {
      live.report({ type: "node-changed", at: clock.now(), node: key, state });
    }
  };

  return (cluster) => {
    round++;
    for (const { name, state, context } of cluster.all()) {
      const isControlPlane = getRole(cluster, context.node) === "control-plane";
      const { address } = context.node;
      record(name, { role: isControlPlane ? "control-plane" : "worker", address, state });
    }
    for (const { name, state, pool, zone } of cluster.hollow.list()) {
      record(name, { role: "worker", state, pool, zone: zone || undefined });
    }
    for (const name of nodes.keys()) {
      if (recorded.get(name)?.round !== round) record(name, { role: "worker", state: "running" });
    }

    for (const [name, node] of recorded) {
      if (node.round === round) continue;
      recorded.delete(name);
      live.delete(`node/${name}`);
    }
  };
}
