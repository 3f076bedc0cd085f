import { Leases } from "@flotilla/api";
import { type Clock, withTimeout } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

const TIMEOUT_MS = 800;

/** Who holds a leader lease: the machine and an identifier of the process, such as "cp1_<uuid>". */
export async function leaseHolder(clock: Clock, client: ApiClient, name: string): Promise<string | undefined> {
  const ask = (signal: AbortSignal) => client.get(Leases, name, { namespace: "kube-system", signal });
  // If the API is unavailable for any reason, no leader is known.
  const lease = await withTimeout(clock, TIMEOUT_MS, ask).catch(() => undefined);
  return lease?.spec?.holderIdentity || undefined;
}
