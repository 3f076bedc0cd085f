import { isConditionTrue, Leases, Nodes, type Pod, Pods } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import type { NodeSpec } from "@flotilla/cluster-spec";
import type { Collector, Sources } from "@flotilla/dashboard-server/core.ts";
import { type Key, listEntries, type ProcessEntry } from "@flotilla/recording";
import { buildNodeStatuses } from "../control/index.ts";
import type { MultiHostCluster } from "./cluster.ts";

const STATIC_PODS = { namespace: "kube-system", labelSelector: "tier=control-plane" };

/**
 * How long a node may go without a heartbeat. Kubelets renew their Lease every ten seconds, so this
 * is two missed renewals.
 */
const HEARTBEAT_TIMEOUT_MS = 25_000;

/**
 * Detects kubelets that have stopped renewing their Lease. It only tracks changes of `renewTime`,
 * because host clocks may be skewed.
 */
class KubeletHeartbeats {
  private readonly clock: Clock;
  private renewals = new Map<string, { renewTime: string | undefined; atMs: number }>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  async poll(api: ApiClient): Promise<void> {
    const { items } = await api.list(Leases, { namespace: "kube-node-lease" });
    const nowMs = this.clock.monotonic();
    this.renewals = new Map(
      items.map(({ metadata: { name = "" }, spec }) => {
        const before = this.renewals.get(name);
        return [
          name,
          before && before.renewTime === spec?.renewTime
            ? before
            : { renewTime: spec?.renewTime, atMs: nowMs },
        ];
      }),
    );
  }

  getState(node: string): ProcessEntry["state"] {
    const atMs = this.renewals.get(node)?.atMs ?? Number.NEGATIVE_INFINITY;
    return this.clock.monotonic() - atMs > HEARTBEAT_TIMEOUT_MS ? "unreachable" : "running";
  }
}

/**
 * Collects hosts, kubelets and control plane components. Everything comes from the API, since
 * remote processes aren't visible.
 */
export function componentCollector({ clock, live, nodes }: Sources): Collector<MultiHostCluster> {
  const kubelets = new KubeletHeartbeats(clock);

  return {
    name: "components",
    watchedMs: 1000,
    idleMs: 10_000,
    async poll(cluster) {
      const api = cluster.apiClient();
      const [all, pods] = await Promise.all([
        api.list(Nodes),
        api.list(Pods, STATIC_PODS),
        kubelets.poll(api),
      ]);

      const existing = new Set<Key>();
      const set = <T extends "node" | "process">(
        key: Key<T>,
        entry: Parameters<typeof live.set<T>>[1],
      ) => {
        existing.add(key);
        live.set(key, entry);
      };

      cluster.spec.nodes = buildNodeStatuses(all.items).map(({ name, role, address }) => ({
        name,
        address,
        role: role as NodeSpec["role"],
      }));
      for (const { name, address, role } of cluster.spec.nodes) {
        const { address: _, ...nodeState } = nodes.get(name) ?? { address };
        // An unreachable host may still be running. The dashboard shows that its node isn't ready.
        set(`node/${name}`, { role, address, state: "running", ...nodeState });
        set(`process/${name}/kubelet`, { state: kubelets.getState(name), pid: 0, restarts: 0 });
      }

      for (const pod of pods.items) {
        const key: Key<"process"> = `process/${pod.spec.nodeName}/${pod.metadata.labels?.["component"]}`;
        const before = live.get(key);
        const entry = toProcessEntry(pod);
        set(key, entry);
        if (!before || before.restarts >= entry.restarts) continue;

        const finishedAt = Date.parse(
          pod.status?.containerStatuses?.[0]?.lastState?.terminated?.finishedAt ?? "",
        );
        live.report({
          type: "process-exited",
          at: Number.isNaN(finishedAt) ? clock.now() : finishedAt,
          process: key,
          pid: 0,
        });
        live.report({
          type: "process-started",
          at: entry.startedAt ?? clock.now(),
          process: key,
          pid: 0,
        });
      }

      for (const type of ["node", "process"] as const) {
        for (const [key] of [...listEntries(live.table, type)]) {
          if (!existing.has(key)) live.delete(key);
        }
      }
    },
  };
}

function toProcessEntry({ status }: Pod): ProcessEntry {
  const [container] = status?.containerStatuses ?? [];
  const startedAt = Date.parse(container?.state?.running?.startedAt ?? "");
  const isRunning =
    container?.state?.running !== undefined || isConditionTrue(status?.conditions, "Ready");
  return {
    state: isRunning ? "running" : "exited",
    pid: 0,
    restarts: container?.restartCount ?? 0,
    ...(Number.isNaN(startedAt) ? {} : { startedAt }),
  };
}
