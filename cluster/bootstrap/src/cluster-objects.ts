import {
  ClusterRoleBindings,
  ClusterRoles,
  ConfigMaps,
  type KubeObject,
  type ResourceType,
  RoleBindings,
  Roles,
  Secrets,
} from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { type ClusterSpec, DNS_DOMAIN, dnsAddress, failoverFlags } from "@flotilla/cluster-spec";
import { NODE_GROUP, putObject, ROTATION_BINDING } from "@flotilla/cluster-spec/addons/index.ts";
import { stringify } from "yaml";
import { KUBERNETES } from "./layout.ts";

const GROUP = "rbac.authorization.k8s.io";
const SYSTEM = "kube-system";
const TYPES: Record<string, ResourceType> = {
  ClusterRole: ClusterRoles,
  ClusterRoleBinding: ClusterRoleBindings,
  ConfigMap: ConfigMaps,
  Role: Roles,
  RoleBinding: RoleBindings,
  Secret: Secrets,
};

const group = (name: string) => ({ apiGroup: GROUP, kind: "Group", name });

const binding = (name: string, role: string, ...subjects: object[]) => ({
  apiVersion: `${GROUP}/v1`,
  kind: "ClusterRoleBinding",
  metadata: { name },
  roleRef: { apiGroup: GROUP, kind: "ClusterRole", name: role },
  subjects,
});

const REQUESTS = "system:certificates.k8s.io:certificatesigningrequests";

/**
 * RBAC for bootstrap tokens: get nodes and request a node client certificate. The names match
 * kubeadm's.
 */
export const BOOTSTRAP_PERMISSIONS = [
  {
    apiVersion: `${GROUP}/v1`,
    kind: "ClusterRole",
    metadata: { name: "kubeadm:get-nodes" },
    rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["get"] }],
  },
  binding("kubeadm:get-nodes", "kubeadm:get-nodes", group(NODE_GROUP)),
  binding("kubeadm:kubelet-bootstrap", "system:node-bootstrapper", group(NODE_GROUP)),
  binding("kubeadm:node-autoapprove-bootstrap", `${REQUESTS}:nodeclient`, group(NODE_GROUP)),
  ROTATION_BINDING,
];

/** Returns the KubeletConfiguration shared by all nodes, as kubeadm writes it. */
export const kubeletConfiguration = (spec: ClusterSpec): string =>
  stringify({
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: `${KUBERNETES}/pki/ca.crt` },
    },
    authorization: { mode: "Webhook" },
    cgroupDriver: "systemd",
    clusterDNS: [dnsAddress(spec)],
    clusterDomain: DNS_DOMAIN,
    // Our kubelet always starts on cgroup v1. Upstream kubelets, which can also join, refuse to by
    // default.
    failCgroupV1: false,
    healthzBindAddress: "127.0.0.1",
    healthzPort: 10248,
    kind: "KubeletConfiguration",
    ...nodeTimeouts(spec),
    rotateCertificates: true,
    staticPodPath: `${KUBERNETES}/manifests`,
  });

/**
 * Returns the kubelet's failover flags as configuration fields, so that upstream kubelets that join
 * get them too.
 */
function nodeTimeouts(spec: ClusterSpec): object {
  const { "node-lease-duration-seconds": lease, "node-status-update-frequency": frequency } =
    failoverFlags(spec, "kubelet");
  return {
    ...(lease && { nodeLeaseDurationSeconds: Number(lease) }),
    ...(frequency && { nodeStatusUpdateFrequency: frequency }),
  };
}

/** Allows bootstrap tokens to read the encrypted certificates shared by all control plane nodes. */
export const CERTS_PERMISSIONS = [
  {
    apiVersion: `${GROUP}/v1`,
    kind: "Role",
    metadata: { name: "kubeadm:kubeadm-certs", namespace: SYSTEM },
    rules: [
      { apiGroups: [""], resources: ["secrets"], resourceNames: ["kubeadm-certs"], verbs: ["get"] },
    ],
  },
  {
    apiVersion: `${GROUP}/v1`,
    kind: "RoleBinding",
    metadata: { name: "kubeadm:kubeadm-certs", namespace: SYSTEM },
    roleRef: { apiGroup: GROUP, kind: "Role", name: "kubeadm:kubeadm-certs" },
    subjects: [group(NODE_GROUP)],
  },
];

/** Creates or updates the objects. */
export async function putAll(
  client: ApiClient,
  clock: Clock,
  objects: readonly { kind?: string }[],
): Promise<void> {
  for (const object of objects) {
    await putObject(client, clock, TYPES[object.kind!]!, object as KubeObject);
  }
}
