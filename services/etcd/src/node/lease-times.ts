import type { Clock } from "@flotilla/base";
import { encode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import type { Replica } from "./replica.ts";

/** The remaining and the granted TTL of a lease, in seconds. The remaining TTL is -1 if there is no such lease. */
export interface LeaseTimes {
  readonly ttl_s: number;
  readonly granted_s: number;
}

const EXPIRY_EVERY_MS = 500;
const EXPIRED_PER_ROUND_MAX = 1000;

// `renewLease` and `leaseTimes` first confirm leadership. A new leader may not have applied the latest leases yet, and a deposed leader
// would acknowledge renewals that have no effect. Clients would lose leases that they had renewed in time (etcd issues 12528 and 15247).

/**
 * Renews a lease.
 * @throws RpcError `notLeader` if this member isn't the leader
 */
export async function renewLease(replica: Replica, id: string, clock: Clock): Promise<LeaseTimes> {
  await replica.confirmLeader();
  const { lessor } = replica.stateMachine;
  const lease = lessor.get(id);
  // A lease whose revocation has been proposed can no longer be renewed.
  if (!lease || lease.revoking) return { ttl_s: -1, granted_s: 0 };
  return { ttl_s: lessor.renew(id, clock.monotonic()), granted_s: lease.ttl_s };
}

/**
 * Returns a lease's remaining and granted TTL.
 * @throws RpcError `notLeader` if this member isn't the leader
 */
export async function leaseTimes(replica: Replica, id: string, clock: Clock): Promise<LeaseTimes> {
  await replica.confirmLeader();
  const { lessor } = replica.stateMachine;
  const lease = lessor.get(id);
  return lease ? { ttl_s: lessor.remaining_s(lease, clock.monotonic()), granted_s: lease.ttl_s } : { ttl_s: -1, granted_s: 0 };
}

/** On the leader, proposes to revoke every lease that has expired. */
export class LeaseExpiry {
  private readonly replica: Replica;
  private checked_ms: number;

  constructor(replica: Replica, now_ms: number) {
    this.replica = replica;
    this.checked_ms = now_ms;
  }

  /** Has to be called more often than twice a second. */
  check(now_ms: number): void {
    const passed_ms = now_ms - this.checked_ms;
    if (passed_ms < EXPIRY_EVERY_MS) return;
    this.checked_ms = now_ms;
    const { lessor } = this.replica.stateMachine;
    // While this process was paused, it couldn't receive renewals. They may be waiting at its sockets now.
    if (passed_ms > 2 * EXPIRY_EVERY_MS) lessor.postpone(passed_ms - EXPIRY_EVERY_MS);
    for (const lease of lessor.expired(now_ms, EXPIRED_PER_ROUND_MAX)) {
      lease.revoking = true;
      const payload = encode(rpc.LeaseRevokeRequest, { ID: lease.id });
      this.replica.proposeAsLeader("lease-expire", payload, () => {
        lease.revoking = false;
      });
    }
  }
}
