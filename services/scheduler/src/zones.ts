import type { Node } from "@flotilla/api";
import type { NodeInfo } from "@flotilla/api/scheduling/index.ts";

/**
 * Returns a key that is the same for all nodes of a zone. Zones of different regions may have the
 * same name.
 */
export function getZone({ metadata: { labels = {} } }: Node): string {
  const label = (name: string) =>
    labels[`failure-domain.beta.kubernetes.io/${name}`] ??
    labels[`topology.kubernetes.io/${name}`] ??
    "";
  return `${label("region")}/${label("zone")}`;
}

/** Returns the first node of each zone, then the second of each, and so on. */
export function alternatingZones(nodes: Iterable<NodeInfo>): NodeInfo[] {
  const seen = new Map<string, number>();
  const rounds: NodeInfo[][] = [];
  for (const info of nodes) {
    const zone = getZone(info.node);
    const round = seen.get(zone) ?? 0;
    seen.set(zone, round + 1);
    rounds[round] ??= [];
    rounds[round].push(info);
  }
  return rounds.flat();
}
