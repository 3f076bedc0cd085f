import type { Component, PodRef } from "@flotilla/rpc/control";
import { getPodId, locatePod, type PodTarget } from "../components.ts";
import { type FaultContext, NoTargetError } from "../fault-kind.ts";
import { resolveInCluster, type ServiceAddresses } from "../services.ts";

/** One side of a connection. */
export type Peer =
  | { kind: "pod"; id: string; name: string; podRef: PodRef; addresses: readonly string[] }
  | {
      kind: "component";
      id: string;
      name: string;
      component: Component;
      addresses: readonly string[];
      ports: readonly number[];
    }
  | { kind: "outside"; name: string; addresses: readonly string[]; ports: readonly number[] };

/**
 * The TCP ports on which components listen. Their pods use the host network, so only ports
 * distinguish them.
 */
const PORTS: Record<string, number[]> = {
  etcd: [2379, 2380],
  "kube-apiserver": [6443, 6444],
  "kube-scheduler": [10259],
  "kube-controller-manager": [10257],
};

/**
 * Returns the network peer for a target: a component at its node's address, or a pod.
 * @throws NoTargetError if the pod has no network namespace of its own, or no IP address
 */
export function getPeer({ pod, component }: PodTarget, { nodeStatuses }: FaultContext): Peer {
  const id = getPodId(pod);
  const { name = "" } = pod.metadata;
  const { nodeName = "", hostNetwork = false } = pod.spec ?? {};
  if (component) {
    const address = nodeStatuses.find((node) => node.name === component.node)?.address;
    if (address === undefined) {
      throw new NoTargetError(`${id} runs on the unknown node ${component.node}`);
    }
    return {
      kind: "component",
      id,
      name,
      component,
      addresses: [address],
      ports: PORTS[component.component] ?? [],
    };
  }
  if (hostNetwork) {
    throw new NoTargetError(
      `${id} uses the host network; target ${nodeName} with a PhysicalMachineChaos instead`,
    );
  }
  const addresses = (pod.status?.podIPs ?? []).map(({ ip }) => ip).filter((ip) => ip !== undefined);
  if (addresses.length === 0) throw new NoTargetError(`${id} has no IP address yet`);
  return { kind: "pod", id, name, podRef: locatePod(pod), addresses };
}

/**
 * Parses an entry of `externalTargets`: an IP address, CIDR or hostname, with an optional port.
 * flotillad resolves external names.
 */
export function externalPeer(text: string, { services, namespace }: FaultContext): Peer {
  // More than one colon belongs to an IPv6 address.
  const [, address = text, port] = /^([^:]*):(\d+)$/.exec(text) ?? [];
  const inCluster = resolveInCluster(address, services, namespace);
  return {
    kind: "outside",
    name: text,
    addresses: inCluster.length > 0 ? inCluster : [address],
    ports: port ? [Number(port)] : [],
  };
}

/**
 * Returns the cluster IPs of the Services whose endpoints are all among these peers. Clients of a
 * Service see its cluster IP instead of the pod IP. With other endpoints, the destination of a
 * packet to the Service is unknown.
 */
export function serviceAddresses(
  peers: readonly Peer[],
  services: readonly ServiceAddresses[],
): string[] {
  const isBackend = (address: string, port: number) =>
    peers.some(
      (peer) =>
        peer.addresses.includes(address) && (peer.kind === "pod" || peer.ports.includes(port)),
    );
  return services
    .filter(
      ({ endpoints }) =>
        endpoints.length > 0 && endpoints.every(({ address, port }) => isBackend(address, port)),
    )
    .flatMap(({ addresses }) => addresses);
}

/** The Kubernetes API, as one of `externalTargets`. */
export const API_SERVICE = "kubernetes.default";
