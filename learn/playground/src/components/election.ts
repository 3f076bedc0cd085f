import { type Random, uuid } from "@flotilla/base";
import type { ElectionConfig } from "@flotilla/client";
import { type Failover, flagValue } from "./failover.ts";

/** Generates the identity of a leader election candidate. */
export type IdentityGenerator = (random: Random) => string;

/**
 * Returns a generator of leader election identities. Each new process gets a new identity, as
 * upstream.
 */
export const newCandidate =
  (nodeName: string): IdentityGenerator =>
  (random) =>
    `${nodeName}_${uuid(random)}`;

/** Returns leader election timings, which are the same for all components. */
export const buildElectionConfig = (
  name: string,
  identity: string,
  failover: Failover,
): ElectionConfig => ({
  namespace: "kube-system",
  name,
  identity,
  leaseDurationMs: flagValue(failover, "kube-scheduler", "leader-elect-lease-duration"),
  renewDeadlineMs: flagValue(failover, "kube-scheduler", "leader-elect-renew-deadline"),
  retryPeriodMs: flagValue(failover, "kube-scheduler", "leader-elect-retry-period"),
});
