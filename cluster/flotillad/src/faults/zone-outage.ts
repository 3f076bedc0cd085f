import { Nodes } from "@flotilla/api";
import { REAL_NODES, ZONE_LABEL } from "@flotilla/api/hollow.ts";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Fault } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";

/**
 * Replaces the zone of a power failure with the nodes that are running in it.
 * @throws UsageError if there are none
 */
export async function pinZone(cluster: Cluster, fault: Fault): Promise<Fault> {
  const zone = fault.kind?.$case === "power" ? fault.kind.value.zone : undefined;
  if (zone === undefined) return fault;
  // The zones of real nodes are only in the API, because users and the cloud label them there.
  const { items } = await cluster
    .apiClient()
    .list(Nodes, { labelSelector: `${REAL_NODES},${ZONE_LABEL}`, resourceVersion: "0" });
  const real = items.map(({ metadata: { name, labels } }) => ({
    name,
    zone: labels?.[ZONE_LABEL],
    state: cluster.node(name)?.state,
  }));
  const all = [...real, ...cluster.hollow.list()];
  const nodes = all
    .filter((node) => node.zone && node.zone === zone && node.state === "running")
    .map(({ name }) => name);
  if (nodes.length > 0) return { kind: { $case: "power", value: { nodes, zone } } };
  const zones = [...new Set(all.map((node) => node.zone).filter(Boolean))].sort();
  const available =
    zones.length > 0
      ? `available zones: ${zones.join(", ")}`
      : `no node has the label ${ZONE_LABEL}`;
  throw new UsageError(`no node is running in zone "${zone}"; ${available}`);
}
