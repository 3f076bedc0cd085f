import { Events, isConditionTrue, Pods } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import {
  activeShortcuts,
  type ClusterSpec,
  getDistribution,
  getNodeAddresses,
  getProxyMode,
  getRole,
  nodeAddress,
  usesHostDocker,
} from "@flotilla/cluster-spec";
import { describeComponents } from "@flotilla/control/nodes.ts";
import type { CloudNode, ClusterSummary, StatusReply } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import { listRestoreWarnings } from "../config/index.ts";
import { fullDiskWarnings } from "./full-disk.ts";

/** Timeout for API requests. `flotilla status` must work even if all API servers are down. */
const TIMEOUT_MS = 800;

export async function status(cluster: Cluster): Promise<StatusReply> {
  const client = cluster.apiClient();
  const [leaders, unready, policies, disk, found] = await Promise.all([
    cluster.leaders(),
    unreadyPods(client),
    unenforcedPolicies(client),
    fullDiskWarnings(cluster.layout.state),
    cluster.components(),
  ]);

  const { spec } = cluster;
  const knowsProxy = !spec.federation && getDistribution(spec).capabilities.ownManifests;
  return {
    config: summarizeSpec(spec),
    state: cluster.state.desired,
    server: `https://127.0.0.1:${spec.apiPort}`,
    nodes: [
      ...cluster.all().map((node) => ({
        name: node.name,
        role: getRole(cluster, node.context.node),
        address: nodeAddress(spec, node.context.node),
        state: node.state,
        runtime: spec.runtime,
      })),
      ...cluster.hollow
        .list()
        .map((node) => ({ ...node, role: "worker", address: "", runtime: "hollow" })),
    ],
    components: describeComponents(found, leaders, unready),
    distribution: getDistribution(spec).description,
    proxyMode: knowsProxy ? getProxyMode(cluster.effectiveSpec) : "",
    failoverShortcuts: activeShortcuts(cluster.effectiveSpec),
    warnings: [
      ...disk,
      ...policies,
      ...cluster.hollow.warnings(),
      ...listRestoreWarnings(cluster.state),
    ],
  };
}

/** Describes the nodes as instances for the simulated cloud provider. */
export const cloudInstances = (cluster: Cluster): CloudNode[] =>
  cluster.all().map(({ name, state, context }) => {
    const { role, address, labels = {} } = context.node;
    return {
      name,
      role,
      addresses: getNodeAddresses(cluster.spec.network, address),
      state,
      labels,
    };
  });

function summarizeSpec(spec: ClusterSpec): ClusterSummary {
  const { name, runtime, failover, dockerEndpoint, servicesPort, registryPort } = spec;
  return {
    name,
    runtime,
    failover,
    dockerEndpoint: usesHostDocker(spec) ? dockerEndpoint : "",
    servicesPort,
    registryPort,
    upstream: getDistribution(spec).releases[0]?.version,
    upstreamKubelet: !getDistribution(spec).capabilities.ownKubelet,
    blank: spec.blank !== undefined,
    flags: Object.entries(spec.flags).flatMap(([component, values]) =>
      Object.entries(values).map(([name, value]) => ({ component, name, value })),
    ),
  };
}

/**
 * Returns kube-proxy's events about NetworkPolicies that a node can't enforce. It repeats them
 * while the problem persists.
 */
async function unenforcedPolicies(client: ApiClient): Promise<string[]> {
  const options = {
    fieldSelector: "reason=NotEnforced,involvedObject.kind=NetworkPolicy",
    resourceVersion: "0",
  };
  // `status` must work whatever the API error is. It then only reports the processes.
  const list = await client
    .list(Events, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) })
    .catch(() => undefined);
  return (list?.items ?? []).map(
    ({ involvedObject, message }) =>
      `NetworkPolicy ${involvedObject.namespace}/${involvedObject.name}: ${message}`,
  );
}

/** Returns the names of control plane pods that are running but fail their readiness probes. */
async function unreadyPods(client: ApiClient): Promise<Set<string>> {
  const options = {
    namespace: "kube-system",
    labelSelector: "tier=control-plane",
    resourceVersion: "0",
  };
  // As above, API errors are ignored and add nothing to the status.
  const list = await client
    .list(Pods, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) })
    .catch(() => undefined);
  const unready = (list?.items ?? []).filter(
    (pod) => pod.status?.conditions && !isConditionTrue(pod.status.conditions, "Ready"),
  );
  return new Set(unready.map((pod) => pod.metadata.name));
}
