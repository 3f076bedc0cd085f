import {
  CloudClient,
  type FaultDescription,
  type CloudFault as FaultInCloud,
} from "@flotilla/cloud-api";
import type { InjectedFault } from "@flotilla/control";
import { type CloudFault, CloudFault_Kind } from "@flotilla/rpc/control";
import { type Cluster, cloudAccess } from "../cluster/index.ts";

/**
 * Injects a fault into the simulated cloud provider, which implements it.
 * @throws UsageError if the cluster has no cloud provider
 */
export async function cloudFault(
  cluster: Cluster,
  id: string,
  fault: CloudFault,
): Promise<InjectedFault> {
  const { socket: socketPath, token } = await cloudAccess(cluster);
  const client = new CloudClient({ socketPath, token });
  const isThrottled = fault.kind === CloudFault_Kind.THROTTLED;
  const described: FaultDescription = isThrottled
    ? { kind: "throttled", requestsPerMinute: fault.requestsPerMinute }
    : { kind: "stuck-detach", volume: fault.volume };

  let last: FaultInCloud | undefined;
  return {
    async apply() {
      // Sent every time, because the cloud loses its faults when it restarts.
      last = await client.put("faults", id, described);
    },
    async effect() {
      const hits = last?.hits ?? 0;
      return {
        hits,
        text: isThrottled
          ? `the cloud throttled ${hits} requests`
          : `volumes failed to detach ${hits} times`,
      };
    },
    async heal() {
      await client.delete("faults", id);
      client.close();
    },
  };
}
