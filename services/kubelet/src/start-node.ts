import { type Node, Nodes } from "@flotilla/api";
import type { KubeletConfig } from "./config.ts";
import { NodeStatusUpdater } from "./node/agent.ts";
import { onNodeUpdate } from "./node/follow.ts";
import { runLease } from "./node/lease.ts";
import { createNodeReport } from "./node/report.ts";
import { watchNodes } from "./node/watch-nodes.ts";
import type { KubeletComponents } from "./parts.ts";
import type { KubeletPorts } from "./ports.ts";

/**
 * Starts everything that talks to the API server: the pod and node informers, node registration, status updates and the lease.
 * @param port the kubelet server's port, which is published in the node's status
 */
export function startNode(
  ports: KubeletPorts & Required<Pick<KubeletPorts, "api">>,
  config: KubeletConfig,
  parts: KubeletComponents,
  port: number,
  signal: AbortSignal,
): void {
  const { clock, log, api } = ports;
  const { client, informers } = api;
  const { node, network, workers, notices, nodeEvents } = parts;
  const seen = (object: Node) => onNodeUpdate({ own: node, ...parts }, object);
  const report = createReport(ports, parts, port);
  const agent = new NodeStatusUpdater({ clock, log, client, report, event: nodeEvents.normal, seen }, node.identity, config.registerNode);
  notices.node.subscribe(() => agent.changed());
  notices.nodeStatus.subscribe(() => agent.changed());

  parts.sources.subscribe();
  const own = (object: Node) => {
    agent.observed(object);
    seen(object);
  };
  // Without nodes, the routes that an earlier kubelet has set are removed.
  const routes = (nodes: Node[]) => void network.update({ nodes: config.podRoutes ? nodes : [] });
  // The Node authorizer only lets a kubelet watch its own Node. The others are only needed for routes, and take an extra permission.
  const nodes = informers.informer(Nodes, config.podRoutes ? {} : { fieldSelector: `metadata.name=${config.nodeName}` });
  if (!config.podRoutes) routes([]);
  watchNodes(clock, nodes, config.nodeName, { own, routes }, signal);
  informers.start(signal);
  void parts.known.api!.synced().then(() => {
    workers.wakeAll();
    parts.status.resync();
  });
  nodeEvents.normal("Starting", "Starting kubelet.");
  void parts.plugins?.run(signal);
  void agent.run(config.nodeStatusFrequency_ms, signal);
  void runLease({ client, clock, log, node: () => node.object }, config.nodeName, config.leaseDuration_s, signal);
}

function createReport(ports: KubeletPorts, parts: KubeletComponents, port: number) {
  const { node, network, runtimeWatch, kit, eviction, switchingOff } = parts;
  const { machine, capacity, reserved } = node;
  return createNodeReport({ ...ports, network, watch: runtimeWatch }, () => ({
    machine,
    capacity,
    reserved,
    nodeIPs: node.addresses(),
    port,
    devices: kit.devices.report(),
    pressures: eviction.pressures,
    problem: switchingOff.active ? "node is shutting down" : undefined,
  }));
}
