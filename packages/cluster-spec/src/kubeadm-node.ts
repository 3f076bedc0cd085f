import { FLOTILLA_PATHS } from "./node-paths.ts";
import type { ClusterSpec, Role } from "./spec.ts";
import type { ClusterStatus } from "./status.ts";

/** Where a node has its `KubeadmNode`, as JSON. */
export const KUBEADM_NODE_FILE = `${FLOTILLA_PATHS.nodeTools}/kubeadm.json`;

/** Where a node has Flotilla's pod network, if the cluster has no default one. */
export const POD_NETWORK_MANIFEST = `${FLOTILLA_PATHS.nodeTools}/pod-network.yaml`;

/** Where a node with upstream's kubeadm has a configuration that suits it. */
export const KUBEADM_CONFIG_FILE = `${FLOTILLA_PATHS.nodeTools}/kubeadm.yaml`;

/** What flotillad tells the kubeadm of a node. Its paths are the node's. */
export interface KubeadmNode {
  name: string;
  spec: ClusterSpec;
  nodeStorage?: ClusterStatus["nodeStorage"];
  /** The text of the KubeletConfiguration that `kubeadm init` gives the cluster. */
  kubeletConfiguration: string;
  /** The text of kubeadm-flags.env. */
  kubeletFlags: Record<Role, string>;
  /** The sockets of the container runtimes. The first one runs the users' pods. */
  criSockets: string[];
  /** The socket at which the node's agent starts and stops services. */
  agentSocket: string;
}
