import { listControlPlanes } from "@flotilla/cluster-spec";
import { getAuditLog } from "@flotilla/cluster-spec/manifests/index.ts";
import { requestEvent, Tail } from "@flotilla/dashboard-server";
import type { Collector, Sources } from "@flotilla/dashboard-server/core.ts";
import type { Cluster } from "../../cluster/index.ts";

/**
 * Collects write requests from the API servers' audit logs. Only writes are audited, so this is
 * cheap.
 */
export function requests({ live }: Sources): Collector<Cluster> {
  const logs = new Map<string, Tail>();
  let isFirst = true;

  const close = () => {
    for (const log of logs.values()) log.close();
    logs.clear();
    // The logs outlive a stop or a restore of the cluster, and their lines have been reported.
    isFirst = true;
  };

  return {
    name: "requests",
    watchedMs: 100,
    idleMs: 2000,
    poll({ spec, status, layout }) {
      for (const { name } of listControlPlanes({ spec, status })) {
        const path = getAuditLog(spec.flags["kube-apiserver"], layout.node(name));
        if (!path) continue;
        const log = logs.get(path) ?? new Tail(path, { fromStart: !isFirst });
        logs.set(path, log);
        for (const line of log.read()) {
          const event = requestEvent(line, name);
          if (event) live.report(event);
        }
      }
      isFirst = false;
    },
    close,
  };
}
