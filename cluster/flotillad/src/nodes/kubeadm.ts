// What a node's kubeadm needs from flotillad.

import { basename, join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import {
  FLOTILLA_PATHS,
  getDistribution,
  KUBEADM_CONFIG_FILE,
  KUBEADM_NODE_FILE,
  type KubeadmNode,
  NODE_PATHS,
  POD_NETWORK_MANIFEST,
  type Release,
} from "@flotilla/cluster-spec";
import { createAddonConfig, formatPodNetwork } from "@flotilla/cluster-spec/addons/index.ts";
import { stringify } from "yaml";
import { evictionFlag, getPodRuntimeSocket, kubeletFiles, type NodeContext } from "./components.ts";
import { KUBEADM_FLAGS, KUBELET_CONFIG, kubeletConfigFile } from "./kubelet-config.ts";
import { getToolsSocket } from "./root-file-system.ts";
import { writeIfChanged } from "./write-file.ts";

/** Writes the files among a node's tools that describe it, and its cluster's pod network. */
export function writeKubeadmFiles(context: NodeContext): void {
  const { spec, node, layout } = context;
  const write = (onNode: string, text: string, mode?: number) =>
    writeIfChanged(join(layout.nodeTools(node.name), basename(onNode)), text, mode);

  const { releases, findNodeProgram } = getDistribution(spec);
  if (findNodeProgram("kubeadm")) {
    write(KUBEADM_CONFIG_FILE, formatInitConfiguration(context, releases[0]!));
    write(SYSCTL_WRAPPER, MASK_SYSCTLS, 0o755);
  } else write(KUBEADM_NODE_FILE, JSON.stringify(describeNode(context)));

  if (spec.disableDefaultCNI)
    write(POD_NETWORK_MANIFEST, formatPodNetwork(createAddonConfig(spec)));
}

function describeNode(context: NodeContext): KubeadmNode {
  const { spec, node } = context;
  const worker = kubeletFiles(context, "worker");
  return {
    name: node.name,
    spec,
    kubeletConfiguration: worker[KUBELET_CONFIG],
    kubeletFlags: {
      worker: worker[KUBEADM_FLAGS],
      "control-plane": kubeletFiles(context, "control-plane")[KUBEADM_FLAGS],
    },
    criSockets: [...new Set([getPodRuntimeSocket(spec, NODE_PATHS), NODE_PATHS.criSocket])],
    agentSocket: getToolsSocket(FLOTILLA_PATHS.nodeTools),
  };
}

/** Returns the configuration with which upstream's `kubeadm init` builds a cluster on this node. */
function formatInitConfiguration({ spec, node }: NodeContext, release: Release): string {
  const { podSubnet, serviceSubnet } = spec.network;
  const apiVersion = "kubeadm.k8s.io/v1beta4";
  const documents = [
    { apiVersion, kind: "InitConfiguration", localAPIEndpoint: { advertiseAddress: node.address } },
    {
      apiVersion,
      kind: "ClusterConfiguration",
      kubernetesVersion: `v${release.version}`,
      controlPlaneEndpoint: joinHostPort(spec.loadBalancer, 6443),
      etcd: { local: { imageTag: `${release.etcdVersion}-0` } },
      networking: { podSubnet, serviceSubnet },
    },
    {
      apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
      kind: "KubeProxyConfiguration",
      mode: "nftables",
      // The size of the conntrack table is a setting of the whole host.
      conntrack: { maxPerCore: 0 },
    },
  ];
  return documents.map((document) => stringify(document)).join("---\n");
}

/**
 * Returns the drop-in for the kubelet of a blank node. As in kind, it doesn't start before kubeadm
 * has configured it. With kubeadm's packages it would crash every few seconds.
 */
export function formatBlankDropIn(context: NodeContext): string {
  const condition = `[Unit]\nConditionPathExists=${kubeletConfigFile(NODE_PATHS)}\n`;
  if (!getDistribution(context.spec).findNodeProgram("kubelet")) return condition;

  const kubeconfigs = `--bootstrap-kubeconfig=${NODE_PATHS.kubernetes}/bootstrap-kubelet.conf --kubeconfig=${NODE_PATHS.kubernetes}/kubelet.conf`;
  return `${condition}
# This node shares its kernel and its images, and its container runtime creates the pods' cgroups.
[Service]
Environment="KUBELET_KUBECONFIG_ARGS=${kubeconfigs}"
Environment="KUBELET_NODE_ARGS=${[...SHARED_KERNEL_FLAGS, evictionFlag(context)].join(" ")}"
ExecStart=
ExecStart=${SYSCTL_WRAPPER} /usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_NODE_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`;
}

const SHARED_KERNEL_FLAGS = [
  "--cgroup-driver=cgroupfs",
  "--cgroups-per-qos=false",
  "--enforce-node-allocatable=",
  "--fail-cgroupv1=false",
  "--fail-swap-on=false",
  // With this gate, it runs without /dev/kmsg.
  "--feature-gates=KubeletInUserNamespace=true",
  "--image-gc-high-threshold=100",
];

const SYSCTL_WRAPPER = `${FLOTILLA_PATHS.nodeTools}/mask-sysctls`;

/** Upstream's kubelet exits unless it can set these for the whole host, or finds them set. */
const KUBELET_SYSCTLS = {
  "vm/overcommit_memory": 1,
  "vm/panic_on_oom": 0,
  "kernel/panic": 10,
  "kernel/panic_on_oops": 1,
  "kernel/keys/root_maxkeys": 1_000_000,
  "kernel/keys/root_maxbytes": 25_000_000,
};

/** Covers those files on the node, and runs its arguments. The host's kernel stays as it is. */
const MASK_SYSCTLS = `#!/bin/sh
mask() {
  [ "$(cat /proc/sys/$1)" = $2 ] && return
  file=/run/sysctl-$(basename $1)
  echo $2 >$file && mount --bind -o ro $file /proc/sys/$1 || exit
}
${Object.entries(KUBELET_SYSCTLS)
  .map(([path, value]) => `mask ${path} ${value}`)
  .join("\n")}
exec "$@"
`;
