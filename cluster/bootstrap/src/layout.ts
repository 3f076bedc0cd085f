import { clusterLayout, type Layout, type NodeLayout } from "@flotilla/cluster-spec";

/** kubeadm's directory for certificates, kubeconfigs and static pods. */
export const KUBERNETES = "/etc/kubernetes";
export const KUBELET = "/var/lib/kubelet";
/** Flotilla-specific state. */
export const STATE = "/var/lib/flotilla";
const RUN = "/run/flotilla";
/**
 * The equivalent of a cluster's directory in FLOTILLA_HOME. It holds the dashboard's recording and
 * experiment reports.
 */
export const CLUSTER = `${STATE}/cluster`;

/** The paths on a host, which are kubeadm's wherever it has the same files. */
const paths: NodeLayout = {
  root: "/",
  kubernetes: KUBERNETES,
  manifests: `${KUBERNETES}/manifests`,
  pki: `${KUBERNETES}/pki`,
  cniConf: "/etc/cni/net.d",
  etcdData: "/var/lib/etcd",
  kubelet: KUBELET,
  cri: `${STATE}/cri`,
  volumes: `${STATE}/volumes`,
  podLogs: "/var/log/pods",
  logs: "/var/log/flotilla",
  run: RUN,
  criSocket: `${RUN}/cri.sock`,
};

export interface HostLayout extends Layout {
  host: NodeLayout;
  /** The node's name and address, written by `flotilla init` or `flotilla join`. */
  nodeFile: string;
  /**
   * Node.js and the component bundles. They are copies, so that the node doesn't depend on a user's
   * directory.
   */
  installDir: string;
  bootstrapKubeconfig: string;
  kubeletConfig: string;
  kubeletFlags: string;
}

/**
 * Returns the paths of a node on a host.
 * @param node the node's name, which keeps cgroups distinct on hosts that share a kernel
 */
export const hostLayout = (node: string): HostLayout => ({
  ...clusterLayout(STATE),
  cgroup: `flotilla-host-${node}`,
  run: RUN,
  logs: paths.logs,
  imageStore: `${STATE}/image-store`,
  registriesFile: "/etc/flotilla/registries.yaml",
  adminKubeconfig: `${KUBERNETES}/admin.conf`,
  superAdminKubeconfig: `${KUBERNETES}/super-admin.conf`,
  node: () => paths,
  host: paths,
  nodeFile: `${STATE}/node.json`,
  installDir: `${STATE}/install`,
  bootstrapKubeconfig: `${KUBERNETES}/bootstrap-kubelet.conf`,
  kubeletConfig: `${KUBELET}/config.yaml`,
  kubeletFlags: `${KUBELET}/kubeadm-flags.env`,
});
