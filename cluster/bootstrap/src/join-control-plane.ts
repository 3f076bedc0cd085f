import { isIP } from "node:net";
import { Nodes } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { parse } from "yaml";
import { type ClusterFacts, clientOf, mark, waitForControlPlane, writeAccess, writeManifests } from "./control-plane.ts";
import type { HostPorts } from "./dependencies.ts";
import { announceMember, promoteMember } from "./etcd.ts";
import type { HostLayout } from "./layout.ts";
import { downloadCertificates, missingCertificate } from "./shared-certificates.ts";

/** Reads what all control planes have in common from the ConfigMap kubeadm-config. */
export function clusterFacts(clusterConfiguration: string): ClusterFacts {
  const { networking = {}, controlPlaneEndpoint = "" } = parse(clusterConfiguration) ?? {};
  return { podSubnet: networking.podSubnet, serviceSubnet: networking.serviceSubnet, controlPlaneEndpoint };
}

/** Whether Flotilla has made the cluster, and not kubeadm. */
export const isOwnCluster = (clusterConfiguration: string): boolean =>
  String(parse(clusterConfiguration)?.kubernetesVersion).includes("+flotilla.");

const FOREIGN = `this cluster was made by kubeadm. Flotilla's etcd can't join an upstream etcd cluster.
This host can join as a worker: leave out --control-plane`;

/** @throws Error with the words of kubeadm, if this cluster can't get another control plane */
export function checkReady(clusterConfiguration: string, certificateKey: string | undefined): void {
  if (!isOwnCluster(clusterConfiguration)) throw new Error(FOREIGN);
  const { controlPlaneEndpoint } = clusterFacts(clusterConfiguration);
  const missing = certificateKey ? undefined : missingCertificate();
  const reason = controlPlaneEndpoint
    ? missing && `failure loading certificate: couldn't load the certificate file ${missing}`
    : "unable to add a new control plane instance to a cluster that doesn't have a stable controlPlaneEndpoint address";
  if (!reason) return;
  throw new Error(`
One or more conditions for hosting a new control plane instance is not satisfied.

${reason}

Please ensure that:
* The cluster has a stable controlPlaneEndpoint address.
* The certificates that must be shared among control plane instances are provided.
`);
}

/** Writes what the components of the control plane need. The store comes later, because the others have to know its new member first. */
export async function prepareControlPlane(
  ports: HostPorts,
  layout: HostLayout,
  spec: ClusterSpec,
  client: ApiClient,
  options: { certificateKey: string | undefined; certificateNames: readonly string[] },
): Promise<void> {
  if (options.certificateKey) await downloadCertificates(ports, client, options.certificateKey);
  writeAccess(ports, spec, options.certificateNames);
  ports.terminal.say(`[control-plane] Using manifest folder ${JSON.stringify(layout.host.manifests)}`);
  writeManifests(ports, layout, spec, ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]);
}

/** Adds a member to the store, and waits until this control plane works. */
export async function startControlPlane(ports: HostPorts, layout: HostLayout, spec: ClusterSpec): Promise<void> {
  const { clock, terminal } = ports;
  const node = spec.machines[0]!;
  const client = clientOf(ports, "admin.conf");
  try {
    const { items } = await client.list(Nodes, { labelSelector: "node-role.kubernetes.io/control-plane" });
    const others = items
      .filter(({ metadata }) => metadata.name !== node.name)
      .flatMap(({ status }) => status?.addresses?.filter(({ type, address }) => type === "InternalIP" && isIP(address)) ?? [])
      .map(({ address }) => address);
    const members = await announceMember(clock, others, node);
    terminal.say("[etcd] Announced new etcd member joining to the existing etcd cluster");
    const etcd = { "initial-cluster": members, "initial-cluster-state": "existing" };
    writeManifests(ports, layout, { ...spec, flags: { etcd } }, ["etcd"]);
    terminal.say("[etcd] Waiting for the new etcd member to join the cluster. This can take up to 2m0s");
    await promoteMember(clock, others, node.address);
    await waitForControlPlane(ports, layout, spec);
    await mark(ports, client, node.name);
  } finally {
    client.close();
  }
}
