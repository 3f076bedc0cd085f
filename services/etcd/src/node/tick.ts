/** The longer a tick, the less often an idle member wakes up. */
const MAX_TICK_MS = 100;
/** A read lease expires up to a tick early, so shorter ticks make it last longer. */
const TICK_MS_MAX_WITH_LEASES = 50;

/** Returns the time between two ticks of a member's clock: half a heartbeat, up to a limit. */
export const tickIntervalMs = (heartbeatMs: number, leaseReads: boolean): number =>
  Math.min(leaseReads ? TICK_MS_MAX_WITH_LEASES : MAX_TICK_MS, heartbeatMs / 2);

/**
 * Returns how many ticks a member may batch while there is a leader. With read leases it is one,
 * since a lease is dropped if ticks are late.
 */
export const tickBatchSize = (leaseReads: boolean): number => (leaseReads ? 1 : 2);
