import { type ClusterSpec, failoverArgs, getInstallDirs } from "@flotilla/cluster-spec";
import type { AddonConfig } from "@flotilla/cluster-spec/addons/index.ts";
import { componentImage } from "@flotilla/cluster-spec/manifests/index.ts";
import { claimHost, foreignNodeChecks } from "./claim.ts";
import { kubeletConfiguration } from "./cluster-objects.ts";
import { API_PORT, getApiHost } from "./control-plane.ts";
import type { ClusterSettings, HostDeps, Machine, MachineDeps } from "./dependencies.ts";
import { resetHost } from "./host-reset.ts";
import { hostInstall } from "./install.ts";
import { hostLayout } from "./layout.ts";
import type { NodeIdentity } from "./node-file.ts";
import { startNode } from "./node-start.ts";
import { nodeChecks } from "./preflight.ts";

/**
 * Adds the `Machine` for a user's host to the dependencies. The host has no kubelet yet, and other
 * software may own the paths that a node uses.
 */
export function onHost(deps: HostDeps): HostDeps & MachineDeps {
  const machine: Machine = {
    networkNote: "The cluster has a pod network already: the DaemonSet pod-network in kube-system.",
    kubeletLogHint: `Its log is ${hostLayout("").logs}/kubelet.log`,

    listChecks: (node) => [...nodeChecks(deps.path), ...foreignNodeChecks(hostLayout(node))],
    claim: (node, role) =>
      claimHost(deps.terminal, hostLayout(node), node, role === "control-plane"),
    buildSpec,
    getAddonConfig,
    formatKubeletConfiguration: kubeletConfiguration,
    startKubelet({ node, configuration, spec, flags = [] }) {
      const start = {
        node: { ...node, ...(spec && { failover: spec.failover }) },
        configuration,
        flags: [...flags, ...(spec ? failoverArgs(spec, "control-plane-kubelet") : [])],
        dist: deps.dist,
      };
      return startNode(hostLayout(node.name), start, deps);
    },
    reset: () => resetHost(deps),
  };
  return { ...deps, machine };
}

const buildSpec = (node: NodeIdentity, settings: ClusterSettings): ClusterSpec => ({
  name: "kubernetes",
  nodes: [{ name: node.name, address: node.address, role: "control-plane" }],
  runtime: "process",
  failover: settings.failover,
  apiPort: API_PORT,
  loadBalancer: getApiHost(node, settings),
  dockerEndpoint: "",
  network: { podSubnet: settings.podSubnet, serviceSubnet: settings.serviceSubnet, nodeSubnet: "" },
  flags: {},
  multiHost: {
    controlPlaneEndpoint: settings.controlPlaneEndpoint,
    ...(settings.encryptPodNetwork && { encryptPodNetwork: true }),
  },
});

const getAddonConfig = (spec: ClusterSpec): Omit<AddonConfig, "dnsReplicas"> => ({
  spec,
  image: (component) => componentImage(component, spec),
  installDirs: getInstallDirs(hostInstall(hostLayout(""))),
});
