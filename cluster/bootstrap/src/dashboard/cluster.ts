import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec, Failover } from "@flotilla/cluster-spec";
import type { AnyCluster } from "@flotilla/dashboard-server/core.ts";

/** A multi-host cluster, as seen from one control plane node. */
export class MultiHostCluster implements AnyCluster {
  readonly serviceProxy = undefined;
  readonly state = { desired: "running" } as const;
  /** The part of a spec that the dashboard needs. `nodes` holds the result of the last poll. */
  readonly spec: Pick<ClusterSpec, "name" | "apiPort" | "failover" | "nodes"> = {
    name: "kubernetes",
    apiPort: 6443,
    failover: "default",
    nodes: [],
  };
  readonly status = {};
  private readonly api: ApiClient;

  constructor(api: ApiClient, failover: Failover = "default") {
    this.spec.failover = failover;
    this.api = api;
  }

  apiClient(): ApiClient {
    return this.api;
  }
}
