import { isConflict, isNotFound, type Lease, Leases, type Node } from "@flotilla/api";
import { type Clock, type Logger, rfc3339Micro, sleep } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";

const NAMESPACE = "kube-node-lease";
/**
 * The retry delay for lease updates while the cluster starts, and with `--api-failover`. Otherwise
 * the backoff is upstream's.
 */
const RETRY_MS = 500;
const INITIAL_BACKOFF_MS = 200;
const MAX_BACKOFF_MS = 7_000;
/** A lasting failure is logged again at this interval, so that the end of the log shows it. */
const LOG_INTERVAL_MS = 7_000;

/**
 * Renews the node's Lease after each quarter of its duration. The cluster considers the node dead
 * if this stops.
 */
export async function runLease(
  deps: { client: ApiClient; clock: Clock; log: Logger; node(): Node | undefined },
  name: string,
  durationSeconds: number,
  signal: AbortSignal,
): Promise<void> {
  let lease: Lease | undefined;
  const { followsClientGo, isClusterStarting } = deps.client;
  let backoffMs = followsClientGo && !isClusterStarting ? INITIAL_BACKOFF_MS : undefined;
  let loggedMs = Number.NEGATIVE_INFINITY;
  while (!signal.aborted) {
    try {
      lease = await renew(deps, name, durationSeconds, lease);
      if (followsClientGo) backoffMs = INITIAL_BACKOFF_MS;
      await sleep(deps.clock, (durationSeconds * 1000) / 4, signal);
    } catch (error) {
      lease = undefined;
      if (!isConflict(error) && deps.clock.monotonic() - loggedMs >= LOG_INTERVAL_MS) {
        loggedMs = deps.clock.monotonic();
        deps.log.warn("Failed to ensure lease exists, will retry", {
          error: (error as Error).message,
        });
      }
      await sleep(deps.clock, backoffMs ?? RETRY_MS, signal);
      backoffMs &&= Math.min(2 * backoffMs, MAX_BACKOFF_MS);
    }
  }
}

async function renew(
  deps: { client: ApiClient; clock: Clock; node(): Node | undefined },
  name: string,
  durationSeconds: number,
  known: Lease | undefined,
): Promise<Lease> {
  const { client, clock } = deps;
  const current =
    known ??
    (await client.get(Leases, name, { namespace: NAMESPACE }).catch((error) => {
      if (isNotFound(error)) return undefined;
      throw error;
    }));

  const node = deps.node();
  const owner = node
    ? [{ apiVersion: "v1", kind: "Node", name, uid: node.metadata.uid! }]
    : undefined;
  // The API server keeps the stored managedFields, and then needn't decode and validate a copy of
  // them.
  const metadata = {
    ...current?.metadata,
    managedFields: undefined,
    name,
    namespace: NAMESPACE,
    ...(owner ? { ownerReferences: owner } : {}),
  };

  const spec = {
    ...current?.spec,
    holderIdentity: name,
    leaseDurationSeconds: durationSeconds,
    renewTime: rfc3339Micro(clock.now()),
  };
  const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata, spec } as Lease;
  return current ? client.update(Leases, lease) : client.create(Leases, lease);
}
