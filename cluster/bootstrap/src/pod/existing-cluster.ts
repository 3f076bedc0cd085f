import { type Clock, retry } from "@flotilla/base";
import { isTcpReachable } from "../tcp-probe.ts";

/** Nodes that are still waiting for a cluster don't listen on this port. */
const KUBELET_PORT = 10_250;
/** After an outage of all nodes, kubelets restart within this time. */
const START_MS = 20_000;

/**
 * Whether another control plane node already belongs to a cluster. Its API server may still be
 * starting.
 * @param addresses addresses of the other control plane nodes
 */
export async function clusterExists(clock: Clock, addresses: readonly string[]): Promise<boolean> {
  if (addresses.length === 0) return false;
  const probe = async (address: string) => {
    if (!(await isTcpReachable(address, KUBELET_PORT))) {
      throw new Error(`${address} is unreachable`);
    }
  };
  const any = () => Promise.any(addresses.map(probe));
  return retry(clock, { timeoutMs: START_MS, intervalMs: 1000 }, any).then(
    () => true,
    () => false,
  );
}
