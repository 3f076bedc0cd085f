import type { NodeInfo } from "./node-info.ts";
import { type Rejection, reject } from "./plugin.ts";

/**
 * Rejects a node with insufficient resources for these requests, or too many pods.
 * @param isDevice whether a DeviceClass offers the resource. If the node itself has none of it,
 *   DynamicResources decides instead
 */
export function filterResources(
  node: NodeInfo,
  requested: readonly { name: string; amount: number }[],
  isDevice: (name: string) => boolean,
): Rejection | undefined {
  let rejection = node.freePods > 0 ? undefined : reject("Too many pods");
  for (const { name, amount } of requested) {
    const total = node.allocatable(name);
    if (amount <= 0 || amount <= total - node.requested(name) || (total === 0 && isDevice(name))) {
      continue;
    }
    rejection ??= { reasons: [], unresolvable: false };
    rejection.reasons.push(`Insufficient ${name}`);
    rejection.unresolvable ||= amount > total;
  }
  return rejection;
}
