import { Leases } from "@flotilla/api";
import { withTimeout } from "@flotilla/base";
import type { Key } from "@flotilla/recording";
import type { AnyCluster, Collector, Sources } from "../collector.ts";

const COMPONENTS = ["kube-scheduler", "kube-controller-manager"] as const;
const TIMEOUT_MS = 800;

/**
 * Collects the leaders of the scheduler and the controller manager. Their Leases have the time of
 * the last transition, so infrequent polls suffice.
 */
export function leaders({ clock, live, sinceMs }: Sources): Collector<AnyCluster> {
  const holders = new Map<string, string>();

  return {
    name: "leaders",
    watchedMs: 1000,
    idleMs: 15_000,
    async poll(cluster) {
      const pollLease = async (component: (typeof COMPONENTS)[number], signal: AbortSignal) => {
        const { spec } = await cluster
          .apiClient()
          .get(Leases, component, { namespace: "kube-system", signal });
        const key: Key<"leader"> = `leader/${component}`;
        const holder = spec?.holderIdentity;
        // A leader releases its Lease on graceful shutdown.
        if (!holder) return live.delete(key);

        const node = holder.split("_")[0]!;
        live.set(key, { node, transitions: spec.leaseTransitions ?? 0 });

        const at = Date.parse(spec.acquireTime ?? "");
        if (holders.get(component) !== holder && at > sinceMs) {
          live.report({ type: "leader-changed", at, component, node });
        }
        holders.set(component, holder);
      };

      await withTimeout(clock, TIMEOUT_MS, (signal) =>
        Promise.all(COMPONENTS.map((component) => pollLease(component, signal))),
      );
    },
  };
}
