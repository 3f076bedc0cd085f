import { LOAD_BALANCER_GRPC_PORT } from "@flotilla/client";
import type { Flow, NetworkFault } from "@flotilla/rpc/control";
import type { NodeFault, PeerFlow } from "@flotilla/rpc/node";
import { isLossOnly } from "../faults/network-rules.ts";

/** The gateway's name among the hosts of a fault. No node can have this name. */
export const GATEWAY = "the gateway";
const API_PORTS = [6443, LOAD_BALANCER_GRPC_PORT];

/**
 * Returns the flows between the API's load balancer and each node that has flows with all control
 * plane nodes. Without them, its kubelet would bypass the fault. Nodes don't know the gateway's
 * address, so only the direction that the gateway implements takes effect.
 */
export function listLoadBalancerFlows(
  flows: readonly Flow[],
  controlPlanes: readonly string[],
): Flow[] {
  const links = flows.filter(
    ({ from, to, toPorts, fromPorts }) => from && to && toPorts.length + fromPorts.length === 0,
  );
  const has = (from: string, to: string) =>
    links.some((link) => link.from === from && link.to === to);

  const gatewayFlows: Flow[] = [];
  for (const link of links) {
    if (link.to === controlPlanes[0] && controlPlanes.every((name) => has(link.from, name))) {
      gatewayFlows.push({ ...link, to: GATEWAY, toPorts: API_PORTS });
    } else if (
      link.from === controlPlanes[0] &&
      controlPlanes.every((name) => has(name, link.to))
    ) {
      gatewayFlows.push({ ...link, from: GATEWAY, fromPorts: API_PORTS });
    }
  }
  return gatewayFlows;
}

/** Hosts on the node network by name, with their `peerAddress`. */
export type PeerAddresses = ReadonlyMap<string, string>;

/**
 * Divides a network fault among the hosts. Receivers implement packet loss, and senders everything
 * else, because only outgoing packets can be diverted. If a flow leaves that side empty, all other
 * hosts take part.
 * @returns each host's part. It is empty if the flow's other side has no address, so that an
 *   earlier part is replaced
 */
export function divideNetworkFault(
  fault: NetworkFault,
  hosts: PeerAddresses,
): Map<string, NodeFault["kind"]> {
  const isLoss = isLossOnly(fault);
  const sides = ({ from, to }: Flow) =>
    isLoss ? { own: to, peer: from } : { own: from, peer: to };

  const parts = new Map<string, NodeFault["kind"]>();
  for (const name of hosts.keys()) {
    const flows = fault.flows.filter(
      (flow) => [name, ""].includes(sides(flow).own) && sides(flow).peer !== name,
    );
    const podFlows = fault.podFlows.filter(({ pod }) => pod?.node === name);
    if (flows.length + podFlows.length === 0) continue;

    const peers: PeerFlow[] = [];
    for (const flow of flows) {
      const { peer } = sides(flow);
      const address = hosts.get(peer) ?? "";
      if (peer !== "" && address === "") continue;
      peers.push({ address, toPorts: flow.toPorts, fromPorts: flow.fromPorts });
    }
    parts.set(
      name,
      isLoss
        ? { $case: "loss", value: { senders: peers, lossPermille: fault.lossPermille } }
        : {
            $case: "impairment",
            value: { receivers: peers, fault: { ...fault, flows: [], podFlows } },
          },
    );
  }

  return parts;
}
