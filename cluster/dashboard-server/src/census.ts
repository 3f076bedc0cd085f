import { type Key, listEntries, podHealth } from "@flotilla/recording";
import type { Census, NodeGroup } from "@flotilla/rpc/control";
import type { Sources } from "./collector.ts";
import type { UnlistedPod } from "./unlisted-pods.ts";

/**
 * The maximum number of examples in each list of a census. `flotilla why` reads each from the API.
 */
const MAX_EXAMPLES = 20;

/**
 * Summarizes a cluster with hollow nodes from what the watches have seen. No selector finds the
 * nodes and pods that aren't ready, and listing 50,000 pods takes many seconds.
 */
export function takeCensus({
  live,
  nodes,
  unlisted,
}: Pick<Sources, "live" | "nodes" | "unlisted">): Census {
  const groups = new Map<string, NodeGroup>();
  const groupOfNode = new Map<string, NodeGroup>();
  const unhealthyNodes = new Examples();
  for (const [name, { pool, zone = "", ready, unschedulable }] of nodes) {
    if (pool === undefined) continue;
    const id = `${pool}/${zone}`;
    const group = groups.get(id) ?? { pool, zone, nodes: 0, ready: 0, pods: 0 };
    groups.set(id, group);
    groupOfNode.set(name, group);
    group.nodes++;
    if (ready) group.ready++;
    if (!ready || unschedulable) unhealthyNodes.add(`${id}/${ready}`, name);
  }

  const unreadyPods = new Examples();
  const countPod = (key: Key<"pod">, { node, health, owner }: UnlistedPod) => {
    const group = groupOfNode.get(node);
    if (group) group.pods++;
    if (health !== "ready" && health !== "completed") {
      unreadyPods.add(`${owner ?? key}/${health}/${node === ""}`, key.slice("pod/".length));
    }
  };
  for (const [key, entry] of listEntries(live.table, "pod")) {
    countPod(key, { node: entry.node, health: podHealth(entry), owner: entry.owner });
  }
  for (const [key, pod] of unlisted.all) countPod(key, pod);

  const services = new Examples();
  for (const [key, { hasSelector, endpoints, unlistedEndpoints }] of listEntries(
    live.table,
    "service",
  )) {
    if (hasSelector && endpoints.length === 0 && !unlistedEndpoints) {
      services.add(key, key.slice("service/".length));
    }
  }
  return {
    groups: [...groups.values()],
    unhealthyNodes: unhealthyNodes.names(),
    unreadyPods: unreadyPods.names(),
    unreadyPodCount: unreadyPods.count,
    servicesWithoutEndpoints: services.names(),
  };
}

/** Counts objects, and keeps the name of the first one in each category. */
class Examples {
  count = 0;
  private readonly first = new Map<string, string>();

  add(category: string, name: string): void {
    this.count++;
    if (this.first.size < MAX_EXAMPLES && !this.first.has(category)) this.first.set(category, name);
  }

  names(): string[] {
    return [...this.first.values()];
  }
}
