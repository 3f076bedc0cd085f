import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import type { AnyCluster } from "@flotilla/dashboard-server/core.ts";

/** A cluster over several hosts, as one of its control planes sees it. */
export class HostsCluster implements AnyCluster {
  readonly state = { wanted: "running" } as const;
  /** Its machines are those that were seen last. */
  readonly spec: Pick<ClusterSpec, "name" | "apiPort" | "failover" | "machines"> = {
    ...{ name: "kubernetes", apiPort: 6443, failover: "default" },
    machines: [],
  };
  private readonly api: ApiClient;

  constructor(api: ApiClient) {
    this.api = api;
  }

  apiClient(): ApiClient {
    return this.api;
  }
}
