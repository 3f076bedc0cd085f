import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join as joinPath } from "node:path";
import { ConfigMaps, isConditionTrue, isNotFound, Nodes } from "@flotilla/api";
import type { ApiClient, ClientConfig } from "@flotilla/client";
import type { Failover } from "@flotilla/cluster-spec";
import { FAILOVER_KEY, POD_NETWORK } from "@flotilla/cluster-spec/addons/index.ts";
import { type BootstrapToken, kubeconfigYaml } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { foreignKeyChecks } from "./claim.ts";
import { controlPlaneChecks } from "./control-plane.ts";
import type { KubeletStart, MachineDeps } from "./dependencies.ts";
import { type DiscoveredCluster, discover } from "./discovery.ts";
import { addressToward } from "./host-address.ts";
import {
  checkReady,
  isFlotillaCluster,
  parseClusterSettings,
  prepareControlPlane,
  startControlPlane,
} from "./join-control-plane.ts";
import { type HostLayout, hostLayout, KUBERNETES } from "./layout.ts";
import { waitForKubelet } from "./node-start.ts";
import { phase, wrapError } from "./output.ts";
import { fileAvailable, isRoot, runChecks } from "./preflight.ts";

export interface JoinOptions {
  nodeName: string;
  /** This host's address. Defaults to its address in the control plane's network. */
  address: string | undefined;
  /** Whether this host is behind NAT, so that others reach it only through the pod network. */
  behindNat: boolean;
  /** Address (host:port) of an API server. */
  endpoint: string;
  /** The token that authenticates the cluster to this host. */
  discoveryToken: BootstrapToken;
  /** The token for the kubelet's TLS bootstrap. */
  bootstrapToken: BootstrapToken;
  hashes: readonly string[];
  discoveryTimeoutMs: number;
  /** Set if this host joins as a control plane node. */
  controlPlane:
    | { certificateKey: string | undefined; certificateNames: readonly string[] }
    | undefined;
  ignored: readonly string[];
}

/** The cluster's configuration, and the bootstrap credentials to access it. */
interface PreflightResult {
  access: ClientConfig;
  clusterConfiguration: string;
  kubeletConfiguration: string;
  failover: Failover;
}

/** Makes this host a node of an existing cluster, with the phases of `kubeadm join`. */
export async function join(deps: MachineDeps, options: JoinOptions): Promise<void> {
  const layout = hostLayout(options.nodeName);
  const found = await phase("preflight", () => preflight(deps, layout, options));
  const [host = ""] = options.endpoint.split(/:\d+$/);
  const node = { name: options.nodeName, address: options.address ?? (await addressToward(host)) };
  // In other clusters, a network addon such as Flannel configures pod networking.
  const flags = [
    ...(isFlotillaCluster(found.clusterConfiguration) ? [] : ["--cni-conf-dir="]),
    ...(options.behindNat ? ["--node-ip-in-pod-network"] : []),
  ];
  const start = { node, configuration: found.kubeletConfiguration, flags };
  const client = deps.connect(found.access);
  try {
    await phase("kubelet-start", () => rejectDuplicateNode(client, options.nodeName));
    await phase("preflight", () =>
      deps.machine.claim(node.name, options.controlPlane ? "control-plane" : "worker"),
    );
    if (options.controlPlane) {
      await joinControlPlane(deps, layout, client, start, found, options.controlPlane);
    } else {
      await joinWorker(deps, layout, start, found.access);
    }
  } finally {
    client.close();
  }
}

async function joinWorker(
  deps: MachineDeps,
  layout: HostLayout,
  start: KubeletStart,
  access: ClientConfig,
): Promise<void> {
  const { terminal } = deps;
  await phase("kubelet-start", () => {
    writeBootstrapKubeconfig(layout, access);
    return deps.machine.startKubelet(start);
  });
  await phase("kubelet-wait-bootstrap", async () => {
    try {
      await waitForKubelet(deps);
      terminal.print("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap");
      if (!existsSync(joinPath(layout.host.kubernetes, "kubelet.conf"))) {
        throw new Error("the kubelet did not obtain a certificate");
      }
    } finally {
      // The token is no longer needed, and would allow others to join.
      rmSync(layout.bootstrapKubeconfig, { force: true });
    }
  });
  terminal.print(`
This node has joined the cluster:
* Certificate signing request was sent to apiserver and a response was received.
* The Kubelet was informed of the new secure connection details.

Run 'kubectl get nodes' on the control-plane to see this node join the cluster.
`);
}

async function joinControlPlane(
  deps: MachineDeps,
  layout: HostLayout,
  client: ApiClient,
  start: KubeletStart,
  { clusterConfiguration, failover }: PreflightResult,
  options: NonNullable<JoinOptions["controlPlane"]>,
): Promise<void> {
  const spec = deps.machine.buildSpec(start.node, {
    ...parseClusterSettings(clusterConfiguration),
    failover,
  });
  await phase("control-plane-prepare", () =>
    prepareControlPlane(deps, layout, spec, client, options),
  );
  await phase("kubelet-start", () => deps.machine.startKubelet({ ...start, spec }));
  await phase("control-plane-join", () => startControlPlane(deps, layout, spec));
  deps.terminal.print(`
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

async function preflight(
  deps: MachineDeps,
  layout: HostLayout,
  options: JoinOptions,
): Promise<PreflightResult> {
  const { terminal, machine } = deps;
  terminal.print("[preflight] Running pre-flight checks");
  await runChecks([isRoot], options.ignored, terminal);

  const files = [joinPath(KUBERNETES, "kubelet.conf"), layout.bootstrapKubeconfig];
  const more = options.controlPlane
    ? [
        ...controlPlaneChecks(layout),
        ...foreignKeyChecks(layout, {
          downloadsCAs: options.controlPlane.certificateKey !== undefined,
        }),
      ]
    : [fileAvailable(joinPath(layout.host.pki, "ca.crt"))];
  await runChecks(
    [...files.map(fileAvailable), ...more, ...machine.listChecks(options.nodeName)],
    options.ignored,
    terminal,
  );

  const { endpoint, discoveryToken: token, hashes, discoveryTimeoutMs: timeoutMs } = options;
  const cluster = await discover(deps, { endpoint, token, hashes, timeoutMs }).catch((error) => {
    throw wrapError("couldn't validate the identity of the API Server", error);
  });
  const access = bootstrapClientConfig(cluster, options.bootstrapToken);

  terminal.print(
    '[preflight] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...',
  );
  const client = deps.connect(access);
  try {
    const config = await configMap(client, "kubeadm-config", "ClusterConfiguration");
    const clusterConfiguration = config["ClusterConfiguration"]!;
    if (options.behindNat && config[POD_NETWORK.key] !== POD_NETWORK.encrypted) {
      throw new Error(NOT_ENCRYPTED);
    }
    if (options.controlPlane) checkReady(clusterConfiguration, options.controlPlane.certificateKey);

    const failover = config[FAILOVER_KEY] === "fast" ? "fast" : "default";
    return {
      access,
      clusterConfiguration,
      failover,
      kubeletConfiguration: (await configMap(client, "kubelet-config", "kubelet"))["kubelet"]!,
    };
  } finally {
    client.close();
  }
}

/** Returns a client config that authenticates with a bootstrap token. */
const bootstrapClientConfig = (
  { server, ca }: DiscoveredCluster,
  { id, secret }: BootstrapToken,
): ClientConfig => ({
  server,
  grpcServers: [],
  tls: { ca },
  credentials: { kind: "token", token: `${id}.${secret}` },
});

const NOT_ENCRYPTED =
  "--behind-nat: only encrypted packets can traverse NAT, and this cluster's pod network isn't encrypted. Create the cluster with 'flotilla init --encrypt-pod-network'";

/** Reads a ConfigMap of the cluster, which must have this key. */
async function configMap(
  client: ApiClient,
  name: string,
  key: string,
): Promise<Record<string, string>> {
  const { data = {} } = await client
    .get(ConfigMaps, name, { namespace: "kube-system" })
    .catch((error) => {
      throw wrapError("failed to get config map", error);
    });
  if (data[key] === undefined) {
    throw new Error(
      `unexpected error when reading ${name} ConfigMap: ${key} key value pair missing`,
    );
  }
  return data;
}

/**
 * Throws if the cluster has a Ready node with this name. Two nodes with the same name would
 * overwrite each other's status.
 */
async function rejectDuplicateNode(client: ApiClient, name: string): Promise<void> {
  const node = await client.get(Nodes, name).catch((error) => {
    if (!isNotFound(error)) throw wrapError(`cannot get Node ${JSON.stringify(name)}`, error);
  });
  if (!isConditionTrue(node?.status?.conditions, "Ready")) return;
  throw new Error(
    `a Node with name ${JSON.stringify(name)} and status "Ready" already exists in the cluster. You must delete the existing Node or change the name of this new joining Node`,
  );
}

/** Writes the CA and the bootstrap kubeconfig for the kubelet's TLS bootstrap. */
function writeBootstrapKubeconfig(
  { host, bootstrapKubeconfig }: HostLayout,
  { server, tls, credentials }: ClientConfig,
): void {
  mkdirSync(host.pki, { recursive: true });
  replaceFile(joinPath(host.pki, "ca.crt"), tls.ca!);
  const user = "tls-bootstrap-token-user";
  const token = (credentials as { token: string }).token;
  replaceFile(
    bootstrapKubeconfig,
    kubeconfigYaml({
      clusterName: "kubernetes",
      server,
      caCert: tls.ca!,
      user,
      credentials: { token },
    }),
    0o600,
  );
}
