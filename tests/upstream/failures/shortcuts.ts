// Shows that the comparison can fail: each shortcut of `--failover fast` must make one row differ.
import { COMPONENT_NAMES, COMPONENTS, SHORTCUTS } from "@flotilla/cluster-spec";
import { compareRuns, type Row } from "./compare.ts";
import type { Run } from "./recordings.ts";

interface Witness {
  scenario: string;
  row: string;
}

export const WITNESSES: Record<string, Witness> = {
  "early-election": { scenario: "etcd-leader-killed", row: "write: outage, s" },
  "proposal-retry": {
    scenario: "etcd-leader-killed",
    row: "write: 500 etcdserver: request timed out, possibly due to previous leader failure",
  },
  "endpoint-retry": { scenario: "service-dead-endpoint", row: "service: failed, %" },
  "etcd-failover": { scenario: "etcd-follower-killed", row: "write: failed, %" },
  "api-failover": { scenario: "apiserver-killed", row: "kube-controller-manager: exits" },
  "short-proxy-sync": { scenario: "service-rollout", row: "service: failed, %" },
  "short-apiserver-lease": {
    scenario: "apiserver-killed",
    row: "kubernetes Service: shrinks, at s",
  },
  "early-watch-termination": { scenario: "apiserver-shut-down", row: "watch: EOF, at s" },
  "short-leader-leases": { scenario: "scheduler-killed", row: "kube-scheduler: new leader, at s" },
  "short-node-timeouts": { scenario: "node-partitioned", row: "node: Ready=Unknown, at s" },
  "short-tolerations": { scenario: "node-power-failure", row: "pod: terminating, at s" },
  "short-restart-backoff": { scenario: "container-crash-loop", row: "pod: restart 4, at s" },
  "eager-load-balancers": { scenario: "apiserver-killed", row: "load-balancer: failed, %" },
};

/** Returns the flags of `flotilla up` that turn on only this shortcut. */
export function listShortcutFlags(name: string): string[] {
  const flags = SHORTCUTS.find((shortcut) => shortcut.name === name)?.flags ?? {};
  const byComponent = { kubelet: flags["control-plane-kubelet"], ...flags };
  return COMPONENT_NAMES.flatMap((component) =>
    Object.entries(byComponent[component] ?? {}).map(
      ([flag, [, fast]]) => `--${COMPONENTS[component].option}=${flag}=${fast}`,
    ),
  );
}

/** Returns the witness's row of the comparison. */
export function findEvidence({ scenario, row }: Witness, upstream: Run[], flotilla: Run[]): Row {
  const select = (runs: Run[]) => runs.filter((run) => run.scenario === scenario);
  const unseen = { name: row, upstream: "never", flotilla: "never", isAlike: true };
  return compareRuns(select(upstream), select(flotilla)).find(({ name }) => name === row) ?? unseen;
}
