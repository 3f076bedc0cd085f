import type { Component, PodRef } from "@flotilla/rpc/control";
import { idOf, type PodTarget, placeOf } from "../components.ts";
import { type FaultContext, NoTargetError } from "../fault-kind.ts";
import { resolveInCluster, type ServiceAddresses } from "../services.ts";

/** One end of a connection. */
export type End =
  | { kind: "pod"; id: string; name: string; place: PodRef; addresses: readonly string[] }
  | { kind: "component"; id: string; name: string; component: Component; addresses: readonly string[]; ports: readonly number[] }
  | { kind: "outside"; name: string; addresses: readonly string[]; ports: readonly number[] };

/** The TCP ports on which components listen. Their pods share the address of the machine, so only ports tell them apart. */
const PORTS: Record<string, number[]> = {
  etcd: [2379, 2380],
  "kube-apiserver": [6443, 6444],
  "kube-scheduler": [10259],
  "kube-controller-manager": [10257],
};

/** @throws NoTargetError if the pod has no network of its own that could be hit */
export function endOf({ pod, component }: PodTarget, { machines }: FaultContext): End {
  const id = idOf(pod);
  const { name = "" } = pod.metadata;
  const { nodeName = "", hostNetwork = false } = pod.spec ?? {};
  if (component) {
    const { address } = machines.find((machine) => machine.name === component.machine)!;
    return { kind: "component", id, name, component, addresses: [address], ports: PORTS[component.component] ?? [] };
  }
  if (hostNetwork) throw new NoTargetError(`${id} uses the host network; target ${nodeName} with a PhysicalMachineChaos instead`);
  const addresses = (pod.status?.podIPs ?? []).flatMap(({ ip }) => ip ?? []);
  if (addresses.length === 0) throw new NoTargetError(`${id} has no IP address yet`);
  return { kind: "pod", id, name, place: placeOf(pod), addresses };
}

/** Reads an entry of `externalTargets`: an address, a range or a name, each with or without a port. flotillad resolves external names. */
export function outsideEnd(text: string, { services, namespace }: FaultContext): End {
  // More than one colon belongs to an IPv6 address.
  const [, address = text, port] = /^([^:]*):(\d+)$/.exec(text) ?? [];
  const inCluster = resolveInCluster(address, services, namespace);
  return { kind: "outside", name: text, addresses: inCluster.length > 0 ? inCluster : [address], ports: port ? [Number(port)] : [] };
}

/**
 * Returns the addresses of the Services behind which only these ends answer. Pods that ask such a Service see its address instead of
 * the pod's. If others answer, too, a packet to the Service doesn't tell who will get it.
 */
export function serviceAddresses(ends: readonly End[], services: readonly ServiceAddresses[]): string[] {
  const answers = (address: string, port: number) =>
    ends.some((end) => end.addresses.includes(address) && (end.kind === "pod" || end.ports.includes(port)));
  return services
    .filter(({ endpoints }) => endpoints.length > 0 && endpoints.every(({ address, port }) => answers(address, port)))
    .flatMap(({ addresses }) => addresses);
}
