import { Leases } from "@flotilla/api";
import { type Clock, withTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

const TIMEOUT_MS = 800;

/**
 * Returns the holderIdentity of a leader election Lease: the node name and a process identifier,
 * such as "cp1_<uuid>".
 */
export async function leaseHolder(
  clock: Clock,
  client: ApiClient,
  name: string,
): Promise<string | undefined> {
  const getLease = (signal: AbortSignal) =>
    client.get(Leases, name, { namespace: "kube-system", signal });
  // If the API is unavailable for any reason, no leader is known.
  const lease = await withTimeout(clock, TIMEOUT_MS, getLease).catch(() => undefined);
  return lease?.spec?.holderIdentity || undefined;
}
