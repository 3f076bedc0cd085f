import type { ConfigMap } from "@flotilla/api";
import { joinHostPort } from "@flotilla/base";
import { stringify } from "yaml";
import { getDistribution } from "../distribution.ts";
import { rangesText } from "../network.ts";
import { type ClusterSpec, DNS_DOMAIN } from "../spec.ts";
import { configMap } from "./objects.ts";

/**
 * A key in kubeadm-config that indicates to joining hosts whether pod traffic between hosts is
 * encrypted.
 */
export const POD_NETWORK = { key: "PodNetwork", encrypted: "encrypted" };

/**
 * A key in kubeadm-config that tells joining control plane nodes the cluster's failover mode,
 * unless it is the default.
 */
export const FAILOVER_KEY = "Failover";

/**
 * Returns the ConfigMap with kubeadm's cluster configuration. Installers of network plugins and
 * other addons read the pod and Service CIDRs from it.
 */
export const kubeadmConfig = ({
  name,
  loadBalancer,
  network,
  multiHost,
  blank,
  failover,
  upstream,
}: ClusterSpec): ConfigMap =>
  configMap("kubeadm-config", "kube-system", {
    ...(multiHost?.encryptPodNetwork ? { [POD_NETWORK.key]: POD_NETWORK.encrypted } : {}),
    ...(multiHost && failover !== "default" ? { [FAILOVER_KEY]: failover } : {}),
    ClusterConfiguration: stringify({
      apiVersion: "kubeadm.k8s.io/v1beta4",
      certificatesDir: "/etc/kubernetes/pki",
      clusterName: name,
      controlPlaneEndpoint:
        (multiHost ?? blank)
          ? (multiHost ?? blank)?.controlPlaneEndpoint || undefined
          : joinHostPort(loadBalancer, 6443),
      etcd: { local: { dataDir: "/var/lib/etcd" } },
      kind: "ClusterConfiguration",
      kubernetesVersion: getDistribution({ upstream }).gitVersion,
      networking: {
        dnsDomain: DNS_DOMAIN,
        podSubnet: rangesText(network, "podSubnet"),
        serviceSubnet: rangesText(network, "serviceSubnet"),
      },
    }),
  });

/** The group of the tokens with which nodes join. */
export const NODE_GROUP = "system:bootstrappers:kubeadm:default-node-token";

const RBAC = "rbac.authorization.k8s.io";
const group = (name: string) => ({ apiGroup: RBAC, kind: "Group", name });

/**
 * Returns the ConfigMap kubelet-config, and the permission to read it. kubeadm copies it to a
 * node's config.yaml when the node joins, and with `kubeadm upgrade node phase kubelet-config`.
 */
export function kubeletConfigObjects(configuration: string) {
  const metadata = { name: "kubeadm:kubelet-config", namespace: "kube-system" };
  return [
    configMap("kubelet-config", metadata.namespace, { kubelet: configuration }),
    {
      apiVersion: `${RBAC}/v1`,
      kind: "Role",
      metadata,
      rules: [
        {
          apiGroups: [""],
          resources: ["configmaps"],
          resourceNames: ["kubelet-config"],
          verbs: ["get"],
        },
      ],
    },
    {
      apiVersion: `${RBAC}/v1`,
      kind: "RoleBinding",
      metadata,
      roleRef: { apiGroup: RBAC, kind: "Role", name: metadata.name },
      subjects: [group("system:nodes"), group(NODE_GROUP)],
    },
  ];
}

/** Has the controller manager approve the renewal of a kubelet's client certificate. */
export const ROTATION_BINDING = {
  apiVersion: `${RBAC}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name: "kubeadm:node-autoapprove-certificate-rotation" },
  roleRef: {
    apiGroup: RBAC,
    kind: "ClusterRole",
    name: "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient",
  },
  subjects: [group("system:nodes")],
};

/** The group of the user in admin.conf. */
export const ADMIN_GROUP = "kubeadm:cluster-admins";

/** Grants cluster-admin to the user in admin.conf. */
export const ADMIN_BINDING = {
  apiVersion: `${RBAC}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name: ADMIN_GROUP },
  roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
  subjects: [group(ADMIN_GROUP)],
};
