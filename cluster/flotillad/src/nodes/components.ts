import { join } from "node:path";
import { getuid } from "node:process";
import type { Layout, NodeLayout } from "@flotilla/cluster-spec";
import {
  addressesOf,
  type ClusterSpec,
  componentEnv,
  DNS_DOMAIN,
  dnsAddress,
  failoverArgs,
  type Install,
  isIPv6Only,
  type NodeSpec,
  nodeCommand,
  withFlags,
} from "@flotilla/cluster-spec";
import { joinDaemons, type ProcessSpec } from "@flotilla/supervisor";
import type { RegistryAccess } from "../config/index.ts";
import { containerdPaths, findBinary } from "./containerd.ts";
import type { NodeNamespaces, PidNamespaceMode } from "./driver.ts";

/**
 * Labels on every Docker container of a cluster. `flotilla kill` and `flotilla down` find the containers by them. The name isn't enough,
 * since clusters with different FLOTILLA_HOME may have the same one.
 */
export const clusterLabels = (cluster: string, layout: Layout): string[] => [`flotilla.cluster=${cluster}`, `flotilla.id=${layout.id}`];
/** Labels on a node's Docker containers. */
export const nodeContainerLabels = ({ spec, node, layout }: Pick<NodeContext, "spec" | "node" | "layout">): string[] => [
  ...clusterLabels(spec.name, layout),
  `flotilla.node=${node.name}`,
];

/** Name of the parent cgroup of a node's containerd containers. */
export const containerdCgroup = (layout: Layout, node: string): string => `${layout.cgroup}/${node}`;

export interface NodeContext {
  /** The current spec. A later `flotilla up` may change it, so don't keep a copy. */
  readonly spec: ClusterSpec;
  readonly node: NodeSpec;
  layout: Layout;
  install: Install;
  cniBinDir: string;
  registries: RegistryAccess;
  hosts: NodeNamespaces;
}

/**
 * Returns the processes that flotillad supervises on a node: the container runtimes and the kubelet. The kubelet starts everything else.
 */
export function nodeProcessSpecs(context: NodeContext): ProcessSpec[] {
  const paths = context.layout.node(context.node.name);
  return [
    ...(context.spec.runtime === "containerd" ? [containerd(context, paths)] : []),
    process(context, paths, "container-runtime", undefined, () => runtimeArgs(context, paths)),
    process(context, paths, "kubelet", "member", () => kubeletArgs(context, paths)),
  ];
}

const process = (
  context: NodeContext,
  paths: NodeLayout,
  component: string,
  view: PidNamespaceMode | undefined,
  args: () => string[],
): ProcessSpec => processSpec(context, paths, component, view, () => [...nodeCommand(context.install, component), ...args()]);

const containerd = (context: NodeContext, paths: NodeLayout): ProcessSpec =>
  processSpec(context, paths, "containerd", undefined, () => {
    return [findBinary("containerd", context.install.path) ?? "containerd", "--config", containerdPaths(paths).config];
  });

function processSpec(
  context: NodeContext,
  paths: NodeLayout,
  component: string,
  view: PidNamespaceMode | undefined,
  command: () => string[],
): ProcessSpec {
  return {
    component,
    argv: () => [...context.hosts.enter(context.node, view), ...command()],
    env: componentEnv(context.install, component, context.spec),
    logFile: join(paths.logs, `${component}.log`),
    recordFile: join(paths.run, `${component}.json`),
    started: (pid) => joinDaemons(context.layout.cgroup, pid),
  };
}

/**
 * Unused images are only removed when the disk is 95 % full. The host's disk may be nearly full of the user's own files, and with
 * the kubelet's default of 85 %, images would then be removed as soon as no pod uses them.
 */
const IMAGE_GC_FLAGS = ["--image-gc-high-threshold=95", "--image-gc-low-threshold=90"];

function runtimeArgs(context: NodeContext, paths: NodeLayout): string[] {
  const args = [
    `--listen=unix://${paths.criSocket}`,
    `--root-dir=${paths.cri}`,
    `--cni-conf-dir=${paths.cniConf}`,
    `--cni-bin-dir=${context.cniBinDir}`,
    `--image-dir=${context.layout.images}`,
    `--cgroup-parent=${context.layout.cgroup}`,
    `--image-store=${context.layout.imageStore}`,
    `--registries-config=${context.layout.registriesFile}`,
    `--docker-config=${context.registries.dockerConfig}`,
    `--registry-dial-socket=${context.layout.registrySocket}`,
    ...IMAGE_GC_FLAGS,
  ];
  const processes = context.hosts.processes(context.node);
  if (processes) args.push(`--pid-namespace=${processes}`);
  if (context.spec.runtime !== "docker") return args;
  return [
    ...args,
    `--docker-endpoint=${context.spec.dockerEndpoint}`,
    "--handlers=docker,process",
    `--labels=${nodeContainerLabels(context)}`,
  ];
}

/**
 * Eviction thresholds so low that pods are only evicted when the control plane itself is at risk. All nodes share the host's disk, which
 * may be nearly full of the user's files, so upstream's threshold of 10 % would immediately evict all pods of a new cluster. The pressure
 * transition period is 30 seconds instead of upstream's five minutes.
 */
const EVICTION_FLAGS = ["--eviction-hard=memory.available<100Mi,nodefs.available<50Mi", "--eviction-pressure-transition-period=30s"];
/** The kubelet only garbage collects containerd's images. Docker's images belong to the user, and the process runtime collects its own. */
const imageGcFlags = (runtime: ClusterSpec["runtime"]): string[] =>
  runtime === "containerd" ? IMAGE_GC_FLAGS : ["--image-gc-high-threshold=100"];

/** containerd can't run processes in the node's own filesystem, which the cluster's components require, so they use a second runtime. */
function runtimeEndpoints({ spec, node, layout }: NodeContext, paths: NodeLayout): string[] {
  if (spec.runtime !== "containerd") return [`--container-runtime-endpoint=unix://${paths.criSocket}`];
  return [
    `--container-runtime-endpoint=unix://${containerdPaths(paths).socket}`,
    `--runtime-handler-endpoints=process=unix://${paths.criSocket}`,
    `--cgroup-root=/${containerdCgroup(layout, node.name)}`,
  ];
}

/**
 * Our runtime validates subPaths itself. Docker and containerd need the kubelet's bind mounts, but Docker can't see them if the kubelet
 * runs in the user namespace of a rootless cluster.
 */
const needsSubPathMounts = ({ spec }: NodeContext): boolean =>
  spec.runtime === "containerd" || (spec.runtime === "docker" && getuid?.() === 0);

function kubeletArgs(context: NodeContext, paths: NodeLayout): string[] {
  const { node, spec } = context;
  const isControlPlane = node.role === "control-plane";
  const role = isControlPlane ? "node-role.kubernetes.io/control-plane" : "node-role.kubernetes.io/worker";
  const pki = (name: string) => join(paths.kubelet, "pki", name);
  const taints = node.taints ?? (isControlPlane ? ["node-role.kubernetes.io/control-plane:NoSchedule"] : []);
  const labels = [`${role}=`, ...Object.entries(node.labels ?? {}).map(([key, value]) => `${key}=${value}`)];
  // CSI drivers and device plugins mount /var/lib/kubelet. Remapping it lets them run unmodified on a node whose files are in a directory
  // of the host.
  const allMounts = { "/var/lib/kubelet": paths.kubelet, ...node.mounts };
  const mounts = Object.entries(allMounts).map(([path, hostPath]) => `${path}=${hostPath}`);
  const args = [
    `--kubeconfig=${join(paths.kubernetes, "kubelet.conf")}`,
    `--hostname-override=${node.name}`,
    `--node-ip=${addressesOf(spec.network, node.address).join(",")}`,
    ...(isIPv6Only(spec.network) ? ["--address=::"] : []),
    `--root-dir=${paths.kubelet}`,
    ...runtimeEndpoints(context, paths),
    `--pod-manifest-path=${paths.manifests}`,
    `--pod-logs-dir=${paths.podLogs}`,
    `--cni-conf-dir=${paths.cniConf}`,
    `--cluster-dns=${dnsAddress(spec)}`,
    `--cluster-domain=${DNS_DOMAIN}`,
    `--resolv-conf=${context.layout.resolvConf}`,
    `--client-ca-file=${join(paths.pki, "ca.crt")}`,
    `--tls-cert-file=${pki("kubelet.crt")}`,
    `--tls-private-key-file=${pki("kubelet.key")}`,
    `--node-labels=${labels.join(",")}`,
    ...(taints.length > 0 ? [`--register-with-taints=${taints.join(",")}`] : []),
    `--host-path-mounts=${mounts.join(",")}`,
    `--mount-subpaths=${needsSubPathMounts(context)}`,
    // We don't start the Docker daemon, so it may not see the kubelet's mounts. Every pod's token volume would then be empty.
    `--secrets-in-memory=${spec.runtime !== "docker"}`,
    `--parallel-starts-dir=${context.layout.starts}`,
    ...EVICTION_FLAGS,
    ...imageGcFlags(spec.runtime),
    ...(isControlPlane ? [...failoverArgs(spec, "control-plane-kubelet"), "--static-pod-runtime-handler=process"] : []),
    // The cloud provider's network has the routes to other nodes' pods.
    ...(spec.cloud ? ["--cloud-provider=external", "--pod-routes=false"] : []),
    ...failoverArgs(spec, "kubelet"),
  ];
  return withFlags(args, spec.flags.kubelet, node.kubeletFlags);
}
