import type { NodeInfo } from "./node-info.ts";
import type { Rejection } from "./plugin.ts";

/**
 * Rejects a node with insufficient resources for these requests, or too many pods.
 * @param isDevice whether a DeviceClass offers the resource. If the node itself has none of it, DynamicResources decides instead
 */
export function filterResources(
  node: NodeInfo,
  requested: readonly [string, number][],
  isDevice: (name: string) => boolean,
): Rejection | undefined {
  const free = (name: string) => {
    const total = node.allocatable.get(name) ?? 0;
    return total === 0 && isDevice(name) ? Number.POSITIVE_INFINITY : total - (node.requested.get(name) ?? 0);
  };
  const insufficient = requested.filter(([name, amount]) => amount > 0 && amount > free(name));
  const reasons = insufficient.map(([name]) => `Insufficient ${name}`);
  if (node.pods.size + 1 > (node.allocatable.get("pods") ?? 0)) reasons.unshift("Too many pods");
  if (reasons.length === 0) return undefined;
  return { reasons, unresolvable: insufficient.some(([name, amount]) => amount > (node.allocatable.get(name) ?? 0)) };
}
