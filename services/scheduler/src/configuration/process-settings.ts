import { parseDuration } from "@flotilla/base";
import type { LeaderElectionFlags } from "@flotilla/client";
import type { QueueBackoff } from "../scheduling-queue.ts";
import type { ConfigurationDocument } from "./document.ts";

type Election = NonNullable<ConfigurationDocument["leaderElection"]>;

/**
 * Merges the leader election flags with the configuration file. A flag whose value differs from its
 * default takes precedence over the file.
 */
export function withElection(
  flags: LeaderElectionFlags,
  specs: { [Name in keyof LeaderElectionFlags]: { default: LeaderElectionFlags[Name] } },
  given: Election,
): LeaderElectionFlags {
  const file: Partial<LeaderElectionFlags> = {
    "leader-elect": given.leaderElect,
    "leader-elect-lease-duration": milliseconds(given.leaseDuration),
    "leader-elect-renew-deadline": milliseconds(given.renewDeadline),
    "leader-elect-retry-period": milliseconds(given.retryPeriod),
    "leader-elect-resource-name": given.resourceName,
    "leader-elect-resource-namespace": given.resourceNamespace,
  };
  const names = Object.keys(file) as (keyof LeaderElectionFlags)[];
  const chosen = names.map((name) => [
    name,
    flags[name] === specs[name].default ? (file[name] ?? flags[name]) : flags[name],
  ]);
  return Object.fromEntries(chosen);
}

const milliseconds = (text: string | undefined) =>
  text === undefined ? undefined : parseDuration(text);

export const getBackoff = ({
  podInitialBackoffSeconds,
  podMaxBackoffSeconds,
}: ConfigurationDocument): QueueBackoff => ({
  initialMs: podInitialBackoffSeconds * 1000,
  maxMs: podMaxBackoffSeconds * 1000,
});
