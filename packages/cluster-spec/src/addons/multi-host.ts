import type { ConfigMap, DaemonSet } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import { buildKubeconfig } from "@flotilla/pki";
import { stringify } from "yaml";
import type { ClusterSpec } from "../spec.ts";
import { hostPathMounts } from "./host-path-mounts.ts";
import { networkDaemon } from "./network-daemonset.ts";
import { podNetworkPermissions } from "./rbac.ts";

const NAMESPACE = "kube-system";
const CONFIG_MAP = "node-access";
const KUBECONFIG = "kubeconfig.conf";
const VOLUME = "access";

/** Service accounts of components that run on every host. */
export const HOST_ACCOUNTS = ["kube-proxy", "pod-network", "kube-dns"].map((name) => ({
  apiVersion: "v1",
  kind: "ServiceAccount",
  metadata: { name, namespace: NAMESPACE },
}));

/**
 * The RuntimeClass of system pods. `flotilla up` nodes may have several runtimes, one of which runs
 * the components. A host has only one, which can be any runtime if it joined with kubeadm.
 */
export const componentRuntime = ({ multiHost }: ClusterSpec): { runtimeClassName?: string } =>
  multiHost ? {} : { runtimeClassName: "process" };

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
 * The kubeconfig of components that need the API server before Services work. Its paths are
 * relative to its own directory, into which the kubelet also projects the token and the CA
 * certificate.
 */
export function proxyConfig({ loadBalancer }: ClusterSpec): ConfigMap {
  const kubeconfig = buildKubeconfig({
    clusterName: "default",
    server: `https://${joinHostPort(loadBalancer, 6443)}`,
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
    metadata: { name: CONFIG_MAP, namespace: NAMESPACE },
    data: { [KUBECONFIG]: stringify(kubeconfig, { lineWidth: 0 }) },
  };
}

/**
 * Returns the pod and container fields with which a per-host component reaches the API server
 * through its service account.
 * @param dirs host directories to mount at the same paths
 * @param more extra projected sources for the kubeconfig's directory
 */
export function accountAccess(
  serviceAccountName: string,
  dirs: readonly string[],
  more: readonly object[] = [],
) {
  const mountPath = `/var/lib/${serviceAccountName}`;
  const { volumes, volumeMounts } = hostPathMounts(dirs, "DirectoryOrCreate");
  const sources = [
    { configMap: { name: CONFIG_MAP, items: [{ key: KUBECONFIG, path: KUBECONFIG }] } },
    { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
    { serviceAccountToken: { path: "token", expirationSeconds: 3607 } },
    ...more,
  ];
  return {
    kubeconfig: `${mountPath}/${KUBECONFIG}`,
    pod: { serviceAccountName, volumes: [...volumes, { name: VOLUME, projected: { sources } }] },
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
 * The DaemonSet that connects the pods of different hosts. Users delete it to install another
 * network addon.
 */
export function podNetwork(
  { spec, image, installDirs }: PodNetworkConfig,
  flags: readonly string[] = [],
): DaemonSet {
  const key = spec.multiHost?.encryptPodNetwork
    ? [{ secret: { name: ENCRYPTION_KEY, items: [{ key: "key", path: "key" }] } }]
    : [];
  const access = accountAccess("pod-network", installDirs, key);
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

/** All objects of the pod network, for clusters that don't otherwise use Flotilla. */
export const podNetworkObjects = (config: PodNetworkConfig): object[] => [
  ...HOST_ACCOUNTS.filter(({ metadata }) => metadata.name === "pod-network"),
  ...podNetworkPermissions(),
  proxyConfig(config.spec),
  podNetwork(config, ["--cni-config=always"]),
];
