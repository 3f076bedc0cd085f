import { type Clock, retry } from "@flotilla/base";
import { answers } from "../tcp-probe.ts";

/** The port of kubelets. Machines that wait for a cluster have none yet. */
const KUBELET_PORT = 10_250;
/** After a failure of all machines, kubelets start again within this time. */
const START_MS = 20_000;

/**
 * Whether there is a cluster already, because one of the other control planes is a member of it. Its API server may still be starting.
 * @param addresses those of the other control planes
 */
export async function clusterExists(clock: Clock, addresses: readonly string[]): Promise<boolean> {
  if (addresses.length === 0) return false;
  const knock = async (address: string) => {
    if (!(await answers(address, KUBELET_PORT))) throw new Error(`${address} doesn't answer`);
  };
  const any = () => Promise.any(addresses.map(knock));
  return retry(clock, { timeout_ms: START_MS, interval_ms: 1000 }, any).then(
    () => true,
    () => false,
  );
}
