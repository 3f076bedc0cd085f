import { clusterLayout, type Layout, type MachineLayout } from "@flotilla/cluster-spec";

/** kubeadm's folder for certificates, kubeconfigs and static pods. */
export const KUBERNETES = "/etc/kubernetes";
export const KUBELET = "/var/lib/kubelet";
/** What only Flotilla has on a host. */
export const STATE = "/var/lib/flotilla";
const RUN = "/run/flotilla";
/** The folder that a cluster of `flotilla up` has in FLOTILLA_HOME. Here it has the live page's recording, and reports of experiments. */
export const CLUSTER = `${STATE}/cluster`;

/** The paths on a host, which are kubeadm's wherever it has the same files. */
const machine: MachineLayout = {
  root: "/",
  kubernetes: KUBERNETES,
  manifests: `${KUBERNETES}/manifests`,
  pki: `${KUBERNETES}/pki`,
  cniConf: "/etc/cni/net.d",
  etcdData: "/var/lib/etcd",
  kubelet: KUBELET,
  cri: `${STATE}/cri`,
  podLogs: "/var/log/pods",
  logs: "/var/log/flotilla",
  run: RUN,
  criSocket: `${RUN}/cri.sock`,
};

export interface HostLayout extends Layout {
  host: MachineLayout;
  /** What `flotilla init` or `flotilla join` has decided about this node. */
  nodeFile: string;
  /** Node, and the bundles of the components. They are copies, so that the node doesn't depend on the folder of a user. */
  program: string;
  bootstrapKubeconfig: string;
  kubeletConfig: string;
  kubeletFlags: string;
}

/** @param node the node's name. It tells the cgroups of hosts apart that share a kernel. */
export const hostLayout = (node: string): HostLayout => ({
  ...clusterLayout(STATE),
  cgroup: `flotilla-host-${node}`,
  run: RUN,
  logs: machine.logs,
  imageStore: `${STATE}/image-store`,
  registriesFile: "/etc/flotilla/registries.yaml",
  adminKubeconfig: `${KUBERNETES}/admin.conf`,
  machine: () => machine,
  host: machine,
  nodeFile: `${STATE}/node.json`,
  program: `${STATE}/program`,
  bootstrapKubeconfig: `${KUBERNETES}/bootstrap-kubelet.conf`,
  kubeletConfig: `${KUBELET}/config.yaml`,
  kubeletFlags: `${KUBELET}/kubeadm-flags.env`,
});
