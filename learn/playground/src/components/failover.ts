import { parseDuration } from "@flotilla/base";
import {
  activeShortcuts,
  type Failover,
  SHORTCUTS,
  type Tunable,
} from "@flotilla/cluster-spec/failover.ts";

export type { Failover };

/**
 * Shortcuts in code that the playground doesn't run: kube-proxy's relay, the restarts of static
 * pods, and the load balancers.
 */
const UNAVAILABLE = [
  "endpoint-retry",
  "short-proxy-sync",
  "short-restart-backoff",
  "eager-load-balancers",
];

/**
 * The failover flags that are always set, because the playground has no load balancer that would
 * lead clients away from a stuck API server.
 */
const ALWAYS_ON = {
  "kube-apiserver": { "etcd-failover": "true" },
  kubelet: { "api-failover": "true" },
};

export const getShortcuts = (failover: Failover): string[] =>
  activeShortcuts({ failover, flags: ALWAYS_ON }).filter((name) => !UNAVAILABLE.includes(name));

/**
 * Returns the value that a flag has in a real cluster with this failover mode. Durations are in
 * milliseconds.
 */
export function flagValue(failover: Failover, component: Tunable, name: string): number {
  const values = SHORTCUTS.map(({ flags }) => flags[component]?.[name]).find(Boolean);
  if (!values) throw new Error(`no failover shortcut sets --${name} on ${component}`);
  const [upstream, fast] = values;
  const text = failover === "fast" ? fast : upstream;
  return parseDuration(text) ?? Number(text);
}
