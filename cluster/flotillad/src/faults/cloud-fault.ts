import { CloudClient, type FaultDescription, type CloudFault as FaultInCloud } from "@flotilla/cloud-api";
import type { InjectedFault } from "@flotilla/control";
import { type CloudFault, CloudFault_Kind } from "@flotilla/rpc/control";
import { type Cluster, cloudAccess } from "../cluster/index.ts";

/** Lets the pretended cloud fail. The cloud itself carries that out. @throws UsageError if the cluster has no cloud */
export async function cloudFault(cluster: Cluster, id: string, fault: CloudFault): Promise<InjectedFault> {
  const { socket: socketPath, token } = await cloudAccess(cluster);
  const client = new CloudClient({ socketPath, token });
  const isThrottled = fault.kind === CloudFault_Kind.THROTTLED;
  const described: FaultDescription = isThrottled
    ? { kind: "throttled", requestsPerMinute: fault.requestsPerMinute }
    : { kind: "stuck-detach", volume: fault.volume };
  let last: FaultInCloud | undefined;
  return {
    async strike() {
      // This is repeated, because the cloud forgets its faults when it is started again.
      last = await client.put("faults", id, described);
    },
    async effect() {
      const struck = last?.struck ?? 0;
      return { struck, text: isThrottled ? `the cloud refused ${struck} requests` : `volumes stayed with their instance ${struck} times` };
    },
    async heal() {
      await client.delete("faults", id);
      client.close();
    },
  };
}
