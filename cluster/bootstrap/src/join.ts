import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join as joinPath } from "node:path";
import { ConfigMaps, isConditionTrue, isNotFound, Nodes } from "@flotilla/api";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import { POD_NETWORK } from "@flotilla/cluster-spec/addons/index.ts";
import { type BootstrapToken, kubeconfigYaml } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { claimHost, foreignKeyChecks, foreignNodeChecks } from "./claim.ts";
import { controlPlaneChecks, specOf } from "./control-plane.ts";
import type { HostPorts } from "./dependencies.ts";
import { type DiscoveredCluster, discover } from "./discovery.ts";
import { addressToward } from "./host-address.ts";
import { checkReady, clusterFacts, isOwnCluster, prepareControlPlane, startControlPlane } from "./join-control-plane.ts";
import { type HostLayout, hostLayout, KUBERNETES } from "./layout.ts";
import { startNode, waitForKubelet } from "./node-start.ts";
import { because, phase } from "./output.ts";
import { fileAvailable, isRoot, nodeChecks, runChecks } from "./preflight.ts";

export interface JoinOptions {
  nodeName: string;
  /** The address of this host. Undefined: the one that it has in the network of the control plane. */
  address: string | undefined;
  /** Whether a router with NAT hides this host, so that others reach it only by the pod network. */
  behindNat: boolean;
  /** Address (host:port) of an API server. */
  endpoint: string;
  /** The token that proves to this host that the cluster is the right one. */
  discoveryToken: BootstrapToken;
  /** The token with which this host asks for a certificate. */
  bootstrapToken: BootstrapToken;
  hashes: readonly string[];
  discoveryLimit_ms: number;
  /** Set if this host becomes a control plane, too. */
  controlPlane: { certificateKey: string | undefined; certificateNames: readonly string[] } | undefined;
  ignored: readonly string[];
}

/** What the cluster says about itself, and how this host may ask. */
interface Found {
  access: ClientConfig;
  clusterConfiguration: string;
  kubeletConfiguration: string;
}

/** Makes this host a node of an existing cluster, with the phases of `kubeadm join`. */
export async function join(ports: HostPorts, options: JoinOptions): Promise<void> {
  const layout = hostLayout(options.nodeName);
  const found = await phase("preflight", () => preflight(ports, layout, options));
  const [host = ""] = options.endpoint.split(/:\d+$/);
  const node = { name: options.nodeName, address: options.address ?? (await addressToward(host)) };
  // In other clusters, a network add-on such as Flannel configures the pods' network.
  const flags = [
    ...(isOwnCluster(found.clusterConfiguration) ? [] : ["--cni-conf-dir="]),
    ...(options.behindNat ? ["--node-ip-in-pod-network"] : []),
  ];
  const start = { node, configuration: found.kubeletConfiguration, flags, dist: ports.dist };
  const client = ports.connect(found.access);
  try {
    await phase("kubelet-start", () => refuseKnownNode(client, options.nodeName));
    await phase("preflight", () => claimHost(ports.terminal, layout, node.name, options.controlPlane !== undefined));
    if (options.controlPlane) await joinControlPlane(ports, layout, client, start, found, options.controlPlane);
    else await joinWorker(ports, layout, start, found.access);
  } finally {
    client.close();
  }
}

type Start = Parameters<typeof startNode>[1];

async function joinWorker(ports: HostPorts, layout: HostLayout, start: Start, access: ClientConfig): Promise<void> {
  const { terminal } = ports;
  await phase("kubelet-start", () => {
    writeBootstrapAccess(layout, access);
    return startNode(layout, start, ports);
  });
  await phase("kubelet-wait-bootstrap", async () => {
    try {
      await waitForKubelet(layout, ports, terminal);
      terminal.say("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap");
      if (!existsSync(joinPath(layout.host.kubernetes, "kubelet.conf"))) throw new Error("the kubelet has got no certificate");
    } finally {
      // The token isn't needed any more, and others could join with it.
      rmSync(layout.bootstrapKubeconfig, { force: true });
    }
  });
  terminal.say(`
This node has joined the cluster:
* Certificate signing request was sent to apiserver and a response was received.
* The Kubelet was informed of the new secure connection details.

Run 'kubectl get nodes' on the control-plane to see this node join the cluster.
`);
}

async function joinControlPlane(
  ports: HostPorts,
  layout: HostLayout,
  client: ApiClient,
  start: Start,
  { clusterConfiguration }: Found,
  options: NonNullable<JoinOptions["controlPlane"]>,
): Promise<void> {
  const spec = specOf(start.node, clusterFacts(clusterConfiguration));
  await phase("control-plane-prepare", () => prepareControlPlane(ports, layout, spec, client, options));
  await phase("kubelet-start", () => startNode(layout, start, ports));
  await phase("control-plane-join", () => startControlPlane(ports, layout, spec));
  ports.terminal.say(`
This node has joined the cluster and a new control plane instance was created:

* Control plane label and taint were applied to the new node.
* The Kubernetes control plane instances scaled up.
* A new etcd member was added to the local/stacked etcd cluster.

To start administering your cluster from this node, you need to run the following as a regular user:

	mkdir -p $HOME/.kube
	sudo cp -i ${KUBERNETES}/admin.conf $HOME/.kube/config
	sudo chown $(id -u):$(id -g) $HOME/.kube/config

Run 'kubectl get nodes' to see this node join the cluster.
`);
}

async function preflight(ports: HostPorts, layout: HostLayout, options: JoinOptions): Promise<Found> {
  const { terminal, path } = ports;
  terminal.say("[preflight] Running pre-flight checks");
  await runChecks([isRoot], options.ignored, terminal);
  const files = [joinPath(KUBERNETES, "kubelet.conf"), layout.bootstrapKubeconfig];
  const more = options.controlPlane
    ? [...controlPlaneChecks(layout), ...foreignKeyChecks(layout, options.controlPlane.certificateKey !== undefined)]
    : [fileAvailable(joinPath(layout.host.pki, "ca.crt"))];
  await runChecks([...files.map(fileAvailable), ...more, ...nodeChecks(path), ...foreignNodeChecks(layout)], options.ignored, terminal);
  const { endpoint, discoveryToken: token, hashes, discoveryLimit_ms: limit_ms } = options;
  const cluster = await discover(ports, { endpoint, token, hashes, limit_ms }).catch((error) => {
    throw because("couldn't validate the identity of the API Server", error);
  });
  const access = accessWith(cluster, options.bootstrapToken);
  terminal.say('[preflight] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...');
  const client = ports.connect(access);
  try {
    const config = await configMap(client, "kubeadm-config", "ClusterConfiguration");
    const clusterConfiguration = config["ClusterConfiguration"]!;
    if (options.behindNat && config[POD_NETWORK.key] !== POD_NETWORK.encrypted) throw new Error(NOT_ENCRYPTED);
    if (options.controlPlane) checkReady(clusterConfiguration, options.controlPlane.certificateKey);
    return { access, clusterConfiguration, kubeletConfiguration: (await configMap(client, "kubelet-config", "kubelet"))["kubelet"]! };
  } finally {
    client.close();
  }
}

/** How a host asks the cluster while it has only a token. */
export const accessWith = ({ server, ca }: DiscoveredCluster, { id, secret }: BootstrapToken): ClientConfig => ({
  server,
  grpcServers: [],
  tls: { ca },
  credentials: { kind: "token", token: `${id}.${secret}` },
});

const NOT_ENCRYPTED =
  "--behind-nat: only encrypted packets can traverse NAT, and this cluster's pod network isn't encrypted. Create the cluster with 'flotilla init --encrypt-pod-network'";

/** Reads a ConfigMap of the cluster, which must have this key. */
async function configMap(client: ApiClient, name: string, key: string): Promise<Record<string, string>> {
  const { data = {} } = await client.get(ConfigMaps, name, { namespace: "kube-system" }).catch((error) => {
    throw because("failed to get config map", error);
  });
  if (data[key] === undefined) throw new Error(`unexpected error when reading ${name} ConfigMap: ${key} key value pair missing`);
  return data;
}

/** Two machines with the same name would overwrite each other's status. */
async function refuseKnownNode(client: ApiClient, name: string): Promise<void> {
  const node = await client.get(Nodes, name).catch((error) => {
    if (!isNotFound(error)) throw because(`cannot get Node ${JSON.stringify(name)}`, error);
  });
  if (!isConditionTrue(node?.status?.conditions, "Ready")) return;
  throw new Error(
    `a Node with name ${JSON.stringify(name)} and status "Ready" already exists in the cluster. You must delete the existing Node or change the name of this new joining Node`,
  );
}

/** Writes what the kubelet needs to ask for its certificate. */
export function writeBootstrapAccess({ host, bootstrapKubeconfig }: HostLayout, { server, tls, credentials }: ClientConfig): void {
  mkdirSync(host.pki, { recursive: true });
  replaceFile(joinPath(host.pki, "ca.crt"), tls.ca!);
  const user = "tls-bootstrap-token-user";
  const token = (credentials as { token: string }).token;
  replaceFile(
    bootstrapKubeconfig,
    kubeconfigYaml({ clusterName: "kubernetes", server, caCert: tls.ca!, user, credentials: { token } }),
    0o600,
  );
}
