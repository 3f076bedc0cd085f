import { resolveTarget, type Target } from "@flotilla/control";
import type { LiveTable } from "@flotilla/recording";
import type { BrowserCluster } from "./cluster.ts";
import type { NodeComponent } from "./component.ts";

/**
 * Returns a component's status as `flotilla status` shows it. The fake PID is derived from its
 * index and start count.
 */
export const getComponentStatus = (
  { node, component, state, starts }: NodeComponent,
  at: number,
) => ({
  node,
  component,
  state,
  name: `${component}-${node}`,
  pid: 100 * (at + 1) + starts,
  restarts: Math.max(0, starts - 1),
});

export type Status = ReturnType<typeof getComponentStatus>;

export const listComponents = ({ nodes }: BrowserCluster): NodeComponent[] =>
  nodes.flatMap(({ components: processes }) => processes);

export function etcdLeader({ members }: BrowserCluster): string | undefined {
  const leading = [];
  for (const [name, { node, isPaused }] of members) {
    if (!isPaused && node?.status().role === "leader") {
      leading.push({ name, term: node.status().term });
    }
  }
  return leading.sort((a, b) => b.term - a.term)[0]?.name;
}

/** Resolves a target such as `etcd@cp1`, `worker1` or `etcd-leader`. */
export function findTarget(cluster: BrowserCluster, live: LiveTable, text: string): Target<Status> {
  const etcd = etcdLeader(cluster);
  const scheduler = live.get("leader/kube-scheduler")?.node;
  const manager = live.get("leader/kube-controller-manager")?.node;
  return resolveTarget(
    text,
    cluster.nodes.map(({ facts }) => facts.name),
    listComponents(cluster).map(getComponentStatus),
    {
      ...(etcd && { etcd }),
      ...(scheduler && { "kube-scheduler": scheduler }),
      ...(manager && { "kube-controller-manager": manager }),
    },
  );
}
