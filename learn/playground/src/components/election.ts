import { type Random, uuid } from "@flotilla/base";
import type { ElectionConfig } from "@flotilla/client";

/** Returns a name for a process that takes part in an election. */
export type NameCandidate = (random: Random) => string;

/** A new process has a new name, as upstream's components do. */
export const newCandidate =
  (machine: string): NameCandidate =>
  (random) =>
    `${machine}_${uuid(random)}`;

/** Upstream's default times for leader election. */
export const electionOf = (name: string, identity: string): ElectionConfig => ({
  namespace: "kube-system",
  name,
  identity,
  leaseDuration_ms: 15_000,
  renewDeadline_ms: 10_000,
  retryPeriod_ms: 2_000,
});
