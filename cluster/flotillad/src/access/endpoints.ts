import { type EndpointSlice, EndpointSlices } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

/**
 * Returns the addresses (host:port) of a Service's ready endpoints for one port.
 * @param port the port's name, or "" if it is unnamed
 * @param hostname selects the endpoint with this hostname, such as "db-0" of a StatefulSet
 */
export async function findEndpoints(
  client: ApiClient,
  {
    namespace,
    name,
    port,
    hostname,
  }: { namespace: string; name: string; port: string; hostname?: string },
  signal?: AbortSignal,
): Promise<string[]> {
  const labelSelector = `kubernetes.io/service-name=${name}`;
  const { items } = await client.list(EndpointSlices, {
    namespace,
    labelSelector,
    ...(signal && { signal }),
  });
  return items.flatMap((slice) => addressesIn(slice, port, hostname));
}

function addressesIn(
  { ports, endpoints }: EndpointSlice,
  port: string,
  hostname: string | undefined,
): string[] {
  const number = ports?.find(({ name }) => (name ?? "") === port)?.port;
  if (!number) return [];
  return (endpoints ?? [])
    .filter(
      (endpoint) =>
        endpoint.conditions?.ready !== false &&
        (hostname === undefined || endpoint.hostname === hostname),
    )
    .map(({ addresses }) => joinHostPort(addresses[0]!, number));
}
