import { parseQuantity, type ResourceList, ZERO_QUANTITY } from "@flotilla/api";
import type { Cluster } from "@flotilla/federation-api";

const nanos = (list: ResourceList | undefined, resource: string): bigint =>
  list?.[resource] === undefined ? ZERO_QUANTITY.nanos : parseQuantity(list[resource]).nanos;

/**
 * Returns for how many more replicas a cluster has room: what its nodes have, less what its pods request. The nodes are added up, so
 * replicas may still not fit if every node only has a little left.
 * @param request what one replica requests
 */
export function roomFor({ status }: Cluster, request: ResourceList = {}): number {
  const summary = status?.resourceSummary;
  if (!summary) return 0;
  const free = (resource: string) =>
    nanos(summary.allocatable, resource) - nanos(summary.allocated, resource) - nanos(summary.allocating, resource);
  const one = { pods: parseQuantity("1").nanos, ...Object.fromEntries(Object.keys(request).map((name) => [name, nanos(request, name)])) };
  const room = Object.entries(one).flatMap(([resource, each]) => (each > 0n ? [Number(free(resource) / each)] : []));
  return Math.max(0, Math.min(...room));
}
