import { parseQuantity, type ResourceList, ZERO_QUANTITY } from "@flotilla/api";
import type { Cluster } from "@flotilla/federation-api";

const nanos = (list: ResourceList | undefined, resource: string): bigint =>
  list?.[resource] === undefined ? ZERO_QUANTITY.nanos : parseQuantity(list[resource]).nanos;

/**
 * Estimates how many more replicas fit in a cluster: allocatable resources minus pod requests. It
 * sums over all nodes, so it ignores fragmentation.
 * @param request the requests of one replica
 */
export function availableReplicas({ status }: Cluster, request: ResourceList = {}): number {
  const summary = status?.resourceSummary;
  if (!summary) return 0;
  const free = (resource: string) =>
    nanos(summary.allocatable, resource) -
    nanos(summary.allocated, resource) -
    nanos(summary.allocating, resource);
  const one = {
    pods: parseQuantity("1").nanos,
    ...Object.fromEntries(Object.keys(request).map((name) => [name, nanos(request, name)])),
  };
  const capacity = Object.entries(one)
    .filter(([, each]) => each > 0n)
    .map(([resource, each]) => Number(free(resource) / each));
  return Math.max(0, Math.min(...capacity));
}
