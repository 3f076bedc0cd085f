import { isIP } from "node:net";
import { Nodes } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { parse } from "yaml";
import { writeCredentials } from "./certificates.ts";
import {
  createClient,
  markControlPlanePhase,
  waitForControlPlane,
  writeManifests,
} from "./control-plane.ts";
import type { ClusterSettings, MachineDeps } from "./dependencies.ts";
import { addLearner, promoteMember } from "./etcd.ts";
import type { HostLayout } from "./layout.ts";
import { downloadCertificates, missingCertificate } from "./shared-certificates.ts";

/** Parses the cluster-wide settings from the kubeadm-config ConfigMap. */
export function parseClusterSettings(
  clusterConfiguration: string,
): Omit<ClusterSettings, "failover"> {
  const { networking = {}, controlPlaneEndpoint = "" } = parse(clusterConfiguration) ?? {};
  return {
    podSubnet: networking.podSubnet,
    serviceSubnet: networking.serviceSubnet,
    controlPlaneEndpoint,
  };
}

/** Returns whether the cluster was created by Flotilla rather than kubeadm. */
export const isFlotillaCluster = (clusterConfiguration: string): boolean =>
  String(parse(clusterConfiguration)?.kubernetesVersion).includes("+flotilla.");

const KUBEADM_CLUSTER_MESSAGE = `this cluster was created by kubeadm. Flotilla's etcd can't join an upstream etcd cluster.
This host can join as a worker: leave out --control-plane`;

/**
 * Checks that the cluster accepts another control plane node.
 * @throws Error with kubeadm's message if no control plane node can join this cluster
 */
export function checkReady(clusterConfiguration: string, certificateKey: string | undefined): void {
  if (!isFlotillaCluster(clusterConfiguration)) throw new Error(KUBEADM_CLUSTER_MESSAGE);
  const { controlPlaneEndpoint } = parseClusterSettings(clusterConfiguration);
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

/**
 * Writes certificates, kubeconfigs and manifests. The etcd manifest comes later, because the member
 * must be added to the cluster first.
 */
export async function prepareControlPlane(
  deps: MachineDeps,
  layout: HostLayout,
  spec: ClusterSpec,
  client: ApiClient,
  options: { certificateKey: string | undefined; certificateNames: readonly string[] },
): Promise<void> {
  if (options.certificateKey) await downloadCertificates(deps, client, options.certificateKey);
  writeCredentials(deps, spec, options.certificateNames);
  deps.terminal.print(
    `[control-plane] Using manifest folder ${JSON.stringify(layout.host.manifests)}`,
  );
  writeManifests(deps, layout, spec, [
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
  ]);
}

/** Adds the etcd member and waits until this control plane node is healthy. */
export async function startControlPlane(
  deps: MachineDeps,
  layout: HostLayout,
  spec: ClusterSpec,
): Promise<void> {
  const { clock, terminal } = deps;
  const node = spec.nodes[0]!;
  const client = createClient(deps, "admin.conf");

  try {
    const { items } = await client.list(Nodes, {
      labelSelector: "node-role.kubernetes.io/control-plane",
    });
    const others = items
      .filter(({ metadata }) => metadata.name !== node.name)
      .flatMap(
        ({ status }) =>
          status?.addresses?.filter(
            ({ type, address }) => type === "InternalIP" && isIP(address),
          ) ?? [],
      )
      .map(({ address }) => address);

    const members = await addLearner(clock, others, node);
    terminal.print("[etcd] Announced new etcd member joining to the existing etcd cluster");
    const etcd = {
      ...spec.flags.etcd,
      "initial-cluster": members,
      "initial-cluster-state": "existing",
    };
    writeManifests(deps, layout, { ...spec, flags: { ...spec.flags, etcd } }, ["etcd"]);

    terminal.print(
      "[etcd] Waiting for the new etcd member to join the cluster. This can take up to 2m0s",
    );
    await promoteMember(clock, others, node.address);
    await waitForControlPlane(deps, spec);
    await markControlPlanePhase(deps, client, node.name);
  } finally {
    client.close();
  }
}
