import { type Random, uuid } from "@flotilla/base";
import type { ElectionConfig } from "@flotilla/client";

/** Generates the identity of a leader election candidate. */
export type IdentityGenerator = (random: Random) => string;

/** Each new process gets a new identity, as upstream. */
export const newCandidate =
  (nodeName: string): IdentityGenerator =>
  (random) =>
    `${nodeName}_${uuid(random)}`;

/** Upstream's default leader election timings. */
export const electionOf = (name: string, identity: string): ElectionConfig => ({
  namespace: "kube-system",
  name,
  identity,
  leaseDuration_ms: 15_000,
  renewDeadline_ms: 10_000,
  retryPeriod_ms: 2_000,
});
