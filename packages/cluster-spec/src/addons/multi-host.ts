import type { ConfigMap, DaemonSet } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import { buildKubeconfig } from "@flotilla/pki";
import { stringify } from "yaml";
import type { ClusterSpec } from "../spec.ts";
import { sameFolders } from "./host-path-mounts.ts";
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
 * The runtime of the cluster's own components. Machines of `flotilla up` may have several, of which one runs the components. A host has one,
 * and that of a host which joined with kubeadm may be any.
 */
export const componentRuntime = ({ onHosts }: ClusterSpec): { runtimeClassName?: string } =>
  onHosts ? {} : { runtimeClassName: "process" };

/** Upstream's role for kube-proxy, for the account that kubeadm gives it. */
export const proxierBinding = {
  apiVersion: "rbac.authorization.k8s.io/v1",
  kind: "ClusterRoleBinding",
  metadata: { name: "kubeadm:node-proxier" },
  roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "system:node-proxier" },
  subjects: [{ kind: "ServiceAccount", name: "kube-proxy", namespace: NAMESPACE }],
};

/**
 * The kubeconfig of components that need the API server before Services work. Paths in it are relative to its own folder, in which the
 * kubelet also puts the token and the certificate.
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
 * How a component of every host reaches the API server by its service account.
 * @param folders of the host that it needs besides, at the same paths
 * @param more further files for the folder with the kubeconfig
 */
export function accountAccess(serviceAccountName: string, folders: readonly string[], more: readonly object[] = []) {
  const mountPath = `/var/lib/${serviceAccountName}`;
  const { volumes, volumeMounts } = sameFolders(folders, "DirectoryOrCreate");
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

export interface PodNetworkFacts {
  spec: ClusterSpec;
  image: (component: string) => string;
  installFolders: readonly string[];
}

/** The DaemonSet that connects the pods of different hosts. People who want another network add-on delete it. */
export function podNetwork({ spec, image, installFolders }: PodNetworkFacts, flags: readonly string[] = []): DaemonSet {
  const key = spec.onHosts?.encryptPodNetwork ? [{ secret: { name: ENCRYPTION_KEY, items: [{ key: "key", path: "key" }] } }] : [];
  const access = accountAccess("pod-network", installFolders, key);
  const encryption = key.map(() => "--encryption-key-file=/var/lib/pod-network/key");
  const cni = { name: "cni", path: "/etc/cni/net.d" };
  return networkDaemon(
    "pod-network",
    {
      ...access.pod,
      hostPID: true,
      volumes: [...access.pod.volumes, { name: cni.name, hostPath: { path: cni.path, type: "DirectoryOrCreate" } }],
    },
    {
      name: "overlay",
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

/** All objects of the pod network, for clusters that have nothing else of Flotilla. */
export const podNetworkObjects = (facts: PodNetworkFacts): object[] => [
  ...HOST_ACCOUNTS.filter(({ metadata }) => metadata.name === "pod-network"),
  ...podNetworkPermissions(),
  proxyConfig(facts.spec),
  podNetwork(facts, ["--cni-config=always"]),
];
