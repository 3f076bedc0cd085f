import type { Clock } from "@flotilla/base";
import { encode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import type { Replica } from "./replica.ts";

/**
 * The remaining and the granted TTL of a lease, in seconds. The remaining TTL is -1 if there is no
 * such lease.
 */
export interface LeaseTimes {
  readonly ttlSeconds: number;
  readonly grantedSeconds: number;
}

const EXPIRY_EVERY_MS = 500;
const MAX_EXPIRED_PER_ROUND = 1000;

// `renewLease` and `leaseTimes` first confirm leadership. A new leader may not have applied the
// latest leases yet, and a deposed leader would acknowledge renewals that have no effect. Clients
// would lose leases that they had renewed in time (etcd issues 12528 and 15247).

/**
 * Renews a lease.
 * @throws RpcError `notLeader` if this member isn't the leader
 */
export async function renewLease(replica: Replica, id: string, clock: Clock): Promise<LeaseTimes> {
  await replica.confirmLeader();
  const { lessor } = replica.stateMachine;
  const lease = lessor.get(id);
  // A lease whose revocation has been proposed can no longer be renewed.
  if (!lease || lease.revoking) return { ttlSeconds: -1, grantedSeconds: 0 };
  return { ttlSeconds: lessor.renew(id, clock.monotonic()), grantedSeconds: lease.ttlSeconds };
}

/**
 * Returns a lease's remaining and granted TTL.
 * @throws RpcError `notLeader` if this member isn't the leader
 */
export async function leaseTimes(replica: Replica, id: string, clock: Clock): Promise<LeaseTimes> {
  await replica.confirmLeader();
  const { lessor } = replica.stateMachine;
  const lease = lessor.get(id);
  return lease
    ? {
        ttlSeconds: lessor.remainingSeconds(lease, clock.monotonic()),
        grantedSeconds: lease.ttlSeconds,
      }
    : { ttlSeconds: -1, grantedSeconds: 0 };
}

/** Proposes to revoke every lease that has expired, while this member is the leader. */
export class LeaseExpiry {
  private readonly replica: Replica;
  private checkedMs: number;

  constructor(replica: Replica, nowMs: number) {
    this.replica = replica;
    this.checkedMs = nowMs;
  }

  /** Proposes the revocation of expired leases. Must be called more often than twice a second. */
  check(nowMs: number): void {
    const passedMs = nowMs - this.checkedMs;
    if (passedMs < EXPIRY_EVERY_MS) return;
    this.checkedMs = nowMs;
    const { lessor } = this.replica.stateMachine;
    // While this process was paused, it couldn't receive renewals. They may be waiting at its
    // sockets now.
    if (passedMs > 2 * EXPIRY_EVERY_MS) lessor.postpone(passedMs - EXPIRY_EVERY_MS);
    for (const lease of lessor.expired(nowMs, MAX_EXPIRED_PER_ROUND)) {
      lease.revoking = true;
      const payload = encode(rpc.LeaseRevokeRequest, { ID: lease.id });
      this.replica.proposeAsLeader("lease-expire", payload, () => {
        lease.revoking = false;
      });
    }
  }
}
