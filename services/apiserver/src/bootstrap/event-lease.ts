import { type Clock, type Logger, silentLogger } from "@flotilla/base";
import { Code, RpcError } from "@flotilla/rpc";
import type { EtcdStore } from "../storage/etcd-store.ts";
import type { StoreHook } from "../storage/hooks.ts";

/**
 * Events created within this fraction of their TTL share a lease, since one lease each would
 * overload etcd.
 */
const SHARE_FRACTION = 0.05;

/**
 * Attaches a lease to events, so that etcd deletes them after --event-ttl. A new etcd leader resets
 * all lease TTLs, so frequent leader changes would keep events forever. This server therefore also
 * revokes its expired leases.
 */
export function eventHook(
  store: Pick<EtcdStore, "grantLease" | "revokeLease">,
  clock: Pick<Clock, "monotonic">,
  ttlSeconds: number,
  log: Logger = silentLogger,
): StoreHook {
  const shareMs = Math.max(1_000, ttlSeconds * 1_000 * SHARE_FRACTION);
  const lifetimeSeconds = Math.ceil(ttlSeconds + shareMs / 1_000);
  let shared: { lease: Promise<string>; grantedMs: number } | undefined;
  const granted: { id: string; endMs: number }[] = [];

  const report = (error: unknown) => {
    // Usually the lease has expired already.
    if (!(error instanceof RpcError && error.code === Code.NOT_FOUND)) {
      log.warn("failed to revoke a lease of events", { error });
    }
  };

  const revokeExpired = (nowMs: number) => {
    while (granted[0] && granted[0].endMs < nowMs) {
      store.revokeLease(granted[0].id).catch(report);
      granted.shift();
    }
  };

  return {
    lease: () => {
      const now = clock.monotonic();
      if (!shared || now - shared.grantedMs > shareMs) {
        revokeExpired(now);
        const lease = store.grantLease(lifetimeSeconds);
        shared = { lease, grantedMs: now };
        lease.then(
          (id) => granted.push({ id, endMs: now + lifetimeSeconds * 1_000 }),
          () => (shared = undefined),
        );
      }
      return shared.lease;
    },
  };
}
