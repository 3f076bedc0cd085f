import type { Lease } from "@flotilla/api";
import { rfc3339Micro } from "@flotilla/base";

/**
 * The last observed lease record, timestamped with our own monotonic clock, since clocks may be
 * skewed between nodes.
 */
export interface Observation {
  holder: string;
  /** Changes with every renewal. It is only compared, never interpreted as a time. */
  mark: string;
  atMs: number;
  /**
   * How long the lease lasts. The holder has chosen this, and may be configured differently than we
   * are.
   */
  durationMs: number;
}

export type Decision = "hold" | "take" | "wait";

/**
 * Returns a new observation of a lease if its holder, renewal time or transition count has changed,
 * and otherwise `before`.
 * @param ownDurationMs the duration of our own leases, which counts if the holder has written none
 */
export function observe(
  lease: Lease,
  before: Observation | undefined,
  ownDurationMs: number,
  nowMs: number,
): Observation {
  const holder = lease.spec?.holderIdentity ?? "";
  const mark = `${holder} ${lease.spec?.renewTime ?? ""} ${lease.spec?.leaseTransitions ?? 0}`;
  if (before?.mark === mark) return before;
  const durationSeconds = lease.spec?.leaseDurationSeconds;
  return {
    holder,
    mark,
    atMs: nowMs,
    durationMs: durationSeconds ? durationSeconds * 1000 : ownDurationMs,
  };
}

/**
 * Decides whether to renew our own lease ("hold"), to take one that is free or has expired
 * ("take"), or to wait. A lease has expired if it has not been renewed for its whole duration since
 * we first saw its current state.
 */
export function decide(observed: Observation, identity: string, nowMs: number): Decision {
  if (observed.holder === identity) return "hold";
  if (observed.holder === "") return "take";
  return nowMs - observed.atMs >= observed.durationMs ? "take" : "wait";
}

/** Builds the lease that we write to create it, take it over or renew it. */
export function heldLease(
  before: Lease | undefined,
  id: { identity: string; namespace: string; name: string; leaseDurationMs: number },
  nowMs: number,
): Lease {
  const time = rfc3339Micro(nowMs);
  const same = before?.spec?.holderIdentity === id.identity;
  const transitions = before?.spec?.leaseTransitions ?? 0;
  return {
    ...before,
    metadata: before?.metadata ?? { namespace: id.namespace, name: id.name },
    spec: {
      ...before?.spec,
      holderIdentity: id.identity,
      leaseDurationSeconds: Math.ceil(id.leaseDurationMs / 1000),
      acquireTime: same ? before?.spec?.acquireTime : time,
      renewTime: time,
      leaseTransitions: before && !same ? transitions + 1 : transitions,
    },
  };
}

/**
 * Builds the lease written on graceful shutdown. It has no holder and a duration of one second, so
 * that it can be acquired immediately.
 */
export function releasedLease(before: Lease, nowMs: number): Lease {
  const time = rfc3339Micro(nowMs);
  const spec = {
    ...before.spec,
    holderIdentity: "",
    leaseDurationSeconds: 1,
    renewTime: time,
    acquireTime: time,
  };
  return { ...before, spec };
}
