import { type EndpointSlice, EndpointSlices } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

/**
 * Returns where the ready endpoints of a Service answer for one of its ports.
 * @param port the port's name, or "" if it has none
 * @param hostname only the pod with this name in the DNS, such as "db-0" of a StatefulSet
 */
export async function endpointsOf(
  client: ApiClient,
  { namespace, name, port, hostname }: { namespace: string; name: string; port: string; hostname?: string },
  signal?: AbortSignal,
): Promise<string[]> {
  const labelSelector = `kubernetes.io/service-name=${name}`;
  const { items } = await client.list(EndpointSlices, { namespace, labelSelector, ...(signal && { signal }) });
  return items.flatMap((slice) => addressesIn(slice, port, hostname));
}

function addressesIn({ ports, endpoints }: EndpointSlice, port: string, hostname: string | undefined): string[] {
  const number = ports?.find(({ name }) => (name ?? "") === port)?.port;
  if (!number) return [];
  return (endpoints ?? [])
    .filter((one) => one.conditions?.ready !== false && (hostname === undefined || one.hostname === hostname))
    .map(({ addresses }) => joinHostPort(addresses[0]!, number));
}
