import type { ConfigMap, DaemonSet } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import { buildKubeconfig } from "@flotilla/pki";
import { stringify } from "yaml";
import { getDistribution } from "../distribution.ts";
import { apiServiceAddress, type ClusterSpec } from "../spec.ts";
import { addonMounts } from "./host-path-mounts.ts";
import { networkDaemon } from "./network-daemonset.ts";
import { podNetworkPermissions } from "./rbac.ts";

const NAMESPACE = "kube-system";
const KUBECONFIG = "kubeconfig.conf";
const VOLUME = "access";

/**
 * Returns whether flotillad writes the kubeconfigs of kube-proxy and DNS on each node. They name the
 * API servers in the node's own order, and the token of the pod. A node that has joined has none.
 */
export const hasAddonKubeconfigs = ({ multiHost, blank }: ClusterSpec): boolean =>
  multiHost === undefined && blank === undefined;

/** The fields of a pod that reads such a kubeconfig as kube-proxy. */
export const PROXY_ACCOUNT = {
  serviceAccountName: "kube-proxy",
  automountServiceAccountToken: true,
};

export const serviceAccount = (name: string) => ({
  apiVersion: "v1",
  kind: "ServiceAccount",
  metadata: { name, namespace: NAMESPACE },
});

/**
 * Returns the RuntimeClass of system pods. `flotilla up` nodes may have several runtimes, one of
 * which runs the components. A host has only one, which can be any runtime if it joined with
 * kubeadm, and upstream's kubeadm creates no RuntimeClass.
 */
export const componentRuntime = (spec: ClusterSpec): { runtimeClassName?: string } =>
  spec.multiHost || !getDistribution(spec).capabilities.ownManifests
    ? {}
    : { runtimeClassName: "process" };

/** Binds upstream's kube-proxy role to the same service account as kubeadm does. */
export const proxierBinding = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name: "kubeadm:node-proxier" },
  roleRef: {
    apiGroup: "rbac.authorization.k8s.io",
    kind: "ClusterRole",
    name: "system:node-proxier",
  },
  subjects: [{ kind: "ServiceAccount", name: "kube-proxy", namespace: NAMESPACE }],
};

/**
 * Returns the kubeconfig of components that need the API server before Services work. Its paths are
 * relative to its own directory, into which the kubelet also projects the token and the CA
 * certificate.
 * @param name the name of the component's service account, and of the returned ConfigMap
 */
export function accessConfig(
  name: string,
  { loadBalancer }: ClusterSpec,
  endpoint = joinHostPort(loadBalancer, 6443),
): ConfigMap {
  const kubeconfig = buildKubeconfig({
    clusterName: "default",
    server: `https://${endpoint}`,
    caCert: "",
    user: "default",
    contextName: "default",
    credentials: { tokenFile: "token" },
  });
  const cluster = kubeconfig.clusters[0]!;
  cluster.cluster = { "certificate-authority": "ca.crt", server: cluster.cluster["server"] };
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name, namespace: NAMESPACE },
    data: { [KUBECONFIG]: stringify(kubeconfig, { lineWidth: 0 }) },
  };
}

/**
 * Returns the pod and container fields with which a per-host component reaches the API server
 * through its service account.
 * @param more extra projected sources for the kubeconfig's directory
 */
export function accountAccess(
  serviceAccountName: string,
  { spec, installDirs }: Pick<PodNetworkConfig, "spec" | "installDirs">,
  more: readonly object[] = [],
) {
  const mountPath = `/var/lib/${serviceAccountName}`;
  const { volumes = [], volumeMounts = [] } = addonMounts(spec, installDirs);
  const sources = [
    { configMap: { name: serviceAccountName } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
    { serviceAccountToken: { path: "token", expirationSeconds: 3607 } },
    ...more,
  ];
  return {
    kubeconfig: `${mountPath}/${KUBECONFIG}`,
    pod: {
      ...componentRuntime(spec),
      serviceAccountName,
      volumes: [...volumes, { name: VOLUME, projected: { sources } }],
    },
    container: { volumeMounts: [...volumeMounts, { name: VOLUME, mountPath, readOnly: true }] },
  };
}

/** The Secret with the key that encrypts packets between hosts. */
export const ENCRYPTION_KEY = "pod-network-key";

export interface PodNetworkConfig {
  spec: ClusterSpec;
  image: (component: string) => string;
  installDirs: readonly string[];
}

/**
 * Returns the DaemonSet that connects the pods of different hosts. Users delete it to install
 * another network addon.
 */
export function podNetwork(
  { spec, image, installDirs }: PodNetworkConfig,
  flags: readonly string[] = [],
): DaemonSet {
  const key = spec.multiHost?.encryptPodNetwork
    ? [{ secret: { name: ENCRYPTION_KEY, items: [{ key: "key", path: "key" }] } }]
    : [];
  const access = accountAccess("pod-network", { spec, installDirs }, key);
  const encryption = key.map(() => "--encryption-key-file=/var/lib/pod-network/key");
  const cni = { name: "cni", path: "/etc/cni/net.d" };

  return networkDaemon(
    "pod-network",
    {
      ...access.pod,
      hostPID: true,
      volumes: [
        ...access.pod.volumes,
        { name: cni.name, hostPath: { path: cni.path, type: "DirectoryOrCreate" } },
      ],
    },
    {
      name: "pod-network",
      image: image("overlay"),
      args: [
        `--kubeconfig=${access.kubeconfig}`,
        "--hostname-override=$(NODE_NAME)",
        `--cluster-cidr=${spec.network.podSubnet}`,
        ...encryption,
        ...flags,
      ],
      volumeMounts: [...access.container.volumeMounts, { name: cni.name, mountPath: cni.path }],
      resources: { requests: { cpu: "100m", memory: "50Mi" } },
    },
  );
}

/** Returns the manifest of the pod network, for a cluster that has none. */
export function formatPodNetwork(config: PodNetworkConfig): string {
  const { spec } = config;
  // On nodes, the control plane's endpoint isn't known in advance.
  const endpoint = spec.multiHost ? undefined : joinHostPort(apiServiceAddress(spec), 443);

  return [
    serviceAccount("pod-network"),
    ...podNetworkPermissions(),
    accessConfig("pod-network", spec, endpoint),
    podNetwork(config, ["--cni-config=always"]),
  ]
    .map((object) => stringify(object, { lineWidth: 0, aliasDuplicateObjects: false }))
    .join("---\n");
}
