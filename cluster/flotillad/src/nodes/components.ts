import { join } from "node:path";
import { getuid } from "node:process";
import {
  type ClusterSpec,
  componentEnv,
  DNS_DOMAIN,
  dnsAddress,
  failoverArgs,
  getInstallDirs,
  getNodeAddresses,
  getResources,
  type Install,
  isIPv6Only,
  type Layout,
  type NodeLayout,
  type NodeSpec,
  nodeCommand,
  tracingArgs,
  withFlags,
} from "@flotilla/cluster-spec";
import { ServiceConfig } from "@flotilla/rpc/node";
import type { RegistryAccess } from "../config/index.ts";
import { containerdPaths, findBinary } from "./containerd.ts";
import type { Driver } from "./driver.ts";
import { KUBELET_DEFAULTS, splitKubeletSettings } from "./kubelet-config.ts";
import { splitLabels } from "./labels.ts";
import { hostPathMappings, type NodeView } from "./node-view.ts";
import { nodeCgroup } from "./resources.ts";

/**
 * Labels on every Docker container of a cluster. `flotilla kill` and `flotilla down` find the
 * containers by them. The name isn't enough, since clusters with different FLOTILLA_HOME may have
 * the same one.
 */
export const clusterLabels = (cluster: string, layout: Layout): string[] => [
  `flotilla.cluster=${cluster}`,
  `flotilla.id=${layout.id}`,
];
/** Labels on a node's Docker containers. */
export const nodeContainerLabels = ({
  spec,
  node,
  layout,
}: Pick<NodeContext, "spec" | "node" | "layout">): string[] => [
  ...clusterLabels(spec.name, layout),
  `flotilla.node=${node.name}`,
];

export interface NodeContext {
  /** The current spec. A later `flotilla up` may change it, so don't keep a copy. */
  readonly spec: ClusterSpec;
  readonly node: NodeSpec;
  layout: Layout;
  install: Install;
  cniBinDir: string;
  registries: RegistryAccess;
  driver: Driver;
}

/**
 * Returns what a node sees of the file system. NixOS has its binaries in /run, so those directories
 * of PATH stay visible.
 */
export function getNodeView({ spec, node, layout, install }: NodeContext): NodeView {
  const binDirs = install.path.split(":").filter((dir) => dir.startsWith("/run/"));
  return {
    paths: layout.node(node.name),
    required: [layout.state, ...getInstallDirs(install), ...binDirs],
    usesDocker: spec.runtime === "docker",
  };
}

/**
 * Returns the processes that a node's agent supervises: the container runtimes and the kubelet. The
 * kubelet starts everything else.
 */
export function nodeServices(context: NodeContext): ServiceConfig[] {
  const { spec, node, layout, install } = context;
  const paths = layout.node(node.name);

  const service = (name: string, argv: string[], more: Partial<ServiceConfig> = {}) =>
    ServiceConfig.create({
      name,
      command: { argv, env: componentEnv(install, name, spec) },
      logFile: join(paths.logs, `${name}.log`),
      recordFile: join(paths.run, `${name}.json`),
      disabledFile: join(paths.root, "etc/systemd/system", `${name}.service.disabled`),
      ...more,
    });

  const containerd = () => [
    findBinary("containerd", install.path) ?? "containerd",
    "--config",
    containerdPaths(paths).config,
  ];

  return [
    ...(spec.runtime === "containerd" ? [service("containerd", containerd())] : []),
    service(
      "container-runtime",
      [...nodeCommand(install, "container-runtime"), ...runtimeArgs(context, paths)],
      {
        pidNamespaceFlag: "--pid-namespace",
      },
    ),
    service("kubelet", [...nodeCommand(install, "kubelet"), ...kubeletArgs(context, paths)], {
      joinsPidNamespace: true,
      environmentFile: paths.root + KUBELET_DEFAULTS,
      argumentsVariable: "KUBELET_EXTRA_ARGS",
    }),
  ];
}

/**
 * Unused images are only removed when the disk is 95 % full. The host's disk may be nearly full of
 * the user's own files, and with the kubelet's default of 85 %, images would then be removed as
 * soon as no pod uses them.
 */
const IMAGE_GC_FLAGS = ["--image-gc-high-threshold=95", "--image-gc-low-threshold=90"];

/** It is outside the node's directory, so no snapshot can replace it. */
export const hostAccessPolicyFile = ({ layout, node }: NodeContext): string =>
  join(layout.run, "host-access", `${node.name}.json`);

function runtimeArgs(context: NodeContext, paths: NodeLayout): string[] {
  const args = [
    `--listen=unix://${paths.criSocket}`,
    `--root-dir=${paths.cri}`,
    `--cni-conf-dir=${paths.cniConf}`,
    `--cni-bin-dir=${context.cniBinDir}`,
    `--image-dir=${context.layout.images}`,
    `--cgroup-parent=${nodeCgroup(context.layout, context.node)}`,
    `--image-store=${context.layout.imageStore}`,
    `--registries-config=${context.layout.registriesFile}`,
    `--docker-config=${context.registries.dockerConfig}`,
    `--registry-dial-socket=${context.layout.registrySocket}`,
    ...(context.spec.deniesHostAccess
      ? [`--host-access-policy=${hostAccessPolicyFile(context)}`]
      : []),
    ...IMAGE_GC_FLAGS,
  ];
  if (context.spec.runtime !== "docker") return args;
  return [
    ...args,
    `--docker-endpoint=${context.spec.dockerEndpoint}`,
    "--handlers=docker,process",
    `--labels=${nodeContainerLabels(context)}`,
  ];
}

/**
 * A node with a disk size has upstream's eviction thresholds. Any other may be on a host disk that
 * is nearly full of the user's files, where a threshold of 10 % would immediately evict all pods.
 */
const evictionFlag = ({ spec, node }: NodeContext): string =>
  `--eviction-hard=memory.available<100Mi,${getResources(spec, node).disk ? "nodefs.available<10%,nodefs.inodesFree<5%" : "nodefs.available<50Mi"}`;

/**
 * The kubelet only garbage collects containerd's images. Docker's images belong to the user, and
 * the process runtime collects its own.
 */
const imageGcFlags = (runtime: ClusterSpec["runtime"]): string[] =>
  runtime === "containerd" ? IMAGE_GC_FLAGS : ["--image-gc-high-threshold=100"];

/**
 * containerd can't run processes in the node's own filesystem, which the cluster's components
 * require, so they use a second runtime.
 */
function runtimeEndpoints({ spec, node, layout }: NodeContext, paths: NodeLayout): string[] {
  if (spec.runtime !== "containerd")
    return [`--container-runtime-endpoint=unix://${paths.criSocket}`];
  return [
    `--container-runtime-endpoint=unix://${containerdPaths(paths).socket}`,
    `--runtime-handler-endpoints=process=unix://${paths.criSocket}`,
    `--cgroup-root=/${nodeCgroup(layout, node)}`,
  ];
}

/**
 * Our runtime validates subPaths itself. Docker and containerd need the kubelet's bind mounts, but
 * Docker can't see them if the kubelet runs in the user namespace of a rootless cluster.
 */
const needsSubPathMounts = ({ spec }: NodeContext): boolean =>
  spec.runtime === "containerd" || (spec.runtime === "docker" && getuid?.() === 0);

/**
 * The user's flags are on the command line, so they override config.yaml. Those in
 * /etc/default/kubelet come last. If the user's --config replaces that file, all settings are
 * flags.
 */
function kubeletArgs(context: NodeContext, paths: NodeLayout): string[] {
  const settings = kubeletSettings(context, paths);
  const hasOwnConfig = "config" in { ...context.spec.flags.kubelet, ...context.node.kubeletFlags };
  const flags = hasOwnConfig ? settings : splitKubeletSettings(settings, paths).flags;
  return withFlags(flags, context.spec.flags.kubelet, context.node.kubeletFlags);
}

/** Returns the text of the kubelet's config.yaml. */
export function kubeletConfig(context: NodeContext): string {
  const paths = context.layout.node(context.node.name);
  return splitKubeletSettings(kubeletSettings(context, paths), paths).config;
}

function kubeletSettings(context: NodeContext, paths: NodeLayout): string[] {
  const { node, spec } = context;

  // The root cgroup of a container has its limits, and only the volume is shared with the other
  // nodes.
  const { sharesFileSystem } = context.driver.capabilities;
  const isControlPlane = node.role === "control-plane";
  const pki = (name: string) => join(paths.kubelet, "pki", name);
  const taints =
    node.taints ?? (isControlPlane ? ["node-role.kubernetes.io/control-plane:NoSchedule"] : []);
  const labels = Object.entries(splitLabels(spec, node).registered).map((pair) => pair.join("="));

  // The kubelet and the runtimes see the host's paths, as the Docker daemon does. The kubelet
  // translates those that users write.
  const allMounts = { ...hostPathMappings(getNodeView(context)), ...node.mounts };
  const mounts = Object.entries(allMounts).map(([path, hostPath]) => `${path}=${hostPath}`);

  return [
    `--kubeconfig=${join(paths.kubernetes, "kubelet.conf")}`,
    `--hostname-override=${node.name}`,
    `--cluster-starting-file=${context.layout.startingFile}`,
    `--node-ip=${getNodeAddresses(spec.network, node.address).join(",")}`,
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
    ...(labels.length > 0 ? [`--node-labels=${labels.join(",")}`] : []),
    ...(taints.length > 0 ? [`--register-with-taints=${taints.join(",")}`] : []),
    `--host-path-mounts=${mounts.join(",")}`,
    ...(node.readOnlyMounts ? [`--read-only-host-paths=${node.readOnlyMounts.join(",")}`] : []),
    ...(spec.deniesHostAccess ? [`--confine-volumes-to=${paths.volumes}`] : []),
    `--mount-subpaths=${needsSubPathMounts(context)}`,
    // We don't start the Docker daemon, so it may not see the kubelet's mounts. Every pod's token
    // volume would then be empty.
    `--secrets-in-memory=${spec.runtime !== "docker"}`,
    // A cluster only has node disks if the Docker daemon sees its mounts.
    ...(spec.runtime !== "docker" || spec.nodeStorage?.kind === "disk"
      ? [`--faultfs=${join(context.install.dist, "faultfs.mjs")}`]
      : []),
    `--parallel-starts-dir=${sharesFileSystem ? context.layout.starts : join(context.layout.run, "starts")}`,
    ...(spec.dockerCgroupProblem
      ? []
      : [`--node-cgroup=/${sharesFileSystem ? nodeCgroup(context.layout, node) : ""}`]),
    evictionFlag(context),
    ...imageGcFlags(spec.runtime),
    ...(isControlPlane
      ? [...failoverArgs(spec, "control-plane-kubelet"), "--static-pod-runtime-handler=process"]
      : []),
    // The cloud provider's network has the routes to other nodes' pods.
    ...(spec.cloud ? ["--cloud-provider=external", "--pod-routes=false"] : []),
    ...failoverArgs(spec, "kubelet"),
    ...tracingArgs(spec, "kubelet", paths),
  ];
}
