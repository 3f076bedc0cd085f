import { join } from "node:path";
import { getuid } from "node:process";
import type { Layout, MachineLayout } from "@flotilla/cluster-spec";
import {
  addressesOf,
  type ClusterSpec,
  componentEnv,
  DNS_DOMAIN,
  dnsAddress,
  type Install,
  isIPv6Only,
  type MachineSpec,
  nodeCommand,
  withFlags,
} from "@flotilla/cluster-spec";
import { joinDaemons, type ProcessSpec } from "@flotilla/supervisor";
import type { RegistryAccess } from "../config/index.ts";
import { containerdPaths, findProgram } from "./containerd.ts";
import type { MachineHosts, View } from "./driver.ts";

/**
 * Labels on every Docker container of a cluster. `flotilla kill` and `flotilla down` find the containers by them. The name isn't enough,
 * since clusters with different FLOTILLA_HOME may have the same one.
 */
export const clusterLabels = (cluster: string, layout: Layout): string[] => [`flotilla.cluster=${cluster}`, `flotilla.id=${layout.id}`];
/** Labels on the Docker containers of a machine. */
export const machineLabels = ({ spec, machine, layout }: Pick<MachineFacts, "spec" | "machine" | "layout">): string[] => [
  ...clusterLabels(spec.name, layout),
  `flotilla.machine=${machine.name}`,
];

/** Name of the cgroup with the containers that a machine's containerd runs. */
export const containerdCgroup = (layout: Layout, machine: string): string => `${layout.cgroup}/${machine}`;

export interface MachineFacts {
  /** The current spec. A later `flotilla up` may change it, so don't keep a copy. */
  readonly spec: ClusterSpec;
  readonly machine: MachineSpec;
  layout: Layout;
  install: Install;
  cniBinDir: string;
  registries: RegistryAccess;
  hosts: MachineHosts;
}

/** A machine's own processes: its container runtimes and the kubelet. The kubelet starts everything else. */
export function machineProcesses(facts: MachineFacts): ProcessSpec[] {
  const folder = facts.layout.machine(facts.machine.name);
  return [
    ...(facts.spec.runtime === "containerd" ? [containerd(facts, folder)] : []),
    process(facts, folder, "container-runtime", undefined, () => runtimeArgs(facts, folder)),
    process(facts, folder, "kubelet", "member", () => kubeletArgs(facts, folder)),
  ];
}

const process = (
  facts: MachineFacts,
  folder: MachineLayout,
  component: string,
  view: View | undefined,
  args: () => string[],
): ProcessSpec => program(facts, folder, component, view, () => [...nodeCommand(facts.install, component), ...args()]);

const containerd = (facts: MachineFacts, folder: MachineLayout): ProcessSpec =>
  program(facts, folder, "containerd", undefined, () => {
    return [findProgram("containerd", facts.install.path) ?? "containerd", "--config", containerdPaths(folder).config];
  });

function program(
  facts: MachineFacts,
  folder: MachineLayout,
  component: string,
  view: View | undefined,
  command: () => string[],
): ProcessSpec {
  return {
    component,
    argv: () => [...facts.hosts.enter(facts.machine, view), ...command()],
    env: componentEnv(facts.install, component, facts.spec),
    logFile: join(folder.logs, `${component}.log`),
    recordFile: join(folder.run, `${component}.json`),
    started: (pid) => joinDaemons(facts.layout.cgroup, pid),
  };
}

/**
 * Unused images are only removed when the disk is 95 % full. The host's disk may be nearly full of the user's own files, and with
 * the kubelet's default of 85 %, images would then be removed as soon as no pod uses them.
 */
const COLLECTION = ["--image-gc-high-threshold=95", "--image-gc-low-threshold=90"];

function runtimeArgs(facts: MachineFacts, folder: MachineLayout): string[] {
  const args = [
    `--listen=unix://${folder.criSocket}`,
    `--root-dir=${folder.cri}`,
    `--cni-conf-dir=${folder.cniConf}`,
    `--cni-bin-dir=${facts.cniBinDir}`,
    `--image-dir=${facts.layout.images}`,
    `--cgroup-parent=${facts.layout.cgroup}`,
    `--image-store=${facts.layout.imageStore}`,
    `--registries-config=${facts.layout.registriesFile}`,
    `--docker-config=${facts.registries.dockerConfig}`,
    `--registry-dial-socket=${facts.layout.registrySocket}`,
    ...COLLECTION,
  ];
  const processes = facts.hosts.processes(facts.machine);
  if (processes) args.push(`--pid-namespace=${processes}`);
  if (facts.spec.runtime !== "docker") return args;
  return [...args, `--docker-endpoint=${facts.spec.dockerEndpoint}`, "--handlers=docker,process", `--labels=${machineLabels(facts)}`];
}

/**
 * Pods are only evicted when so little memory or disk space is left that the control plane itself is in danger. All machines share
 * the host's disk, which may be nearly full of the user's own files, and upstream's limit of 10 % free space would then evict all
 * pods of a new cluster at once. When there is enough space again, new pods wait half a minute, instead of upstream's five minutes.
 */
const EVICTION = ["--eviction-hard=memory.available<100Mi,nodefs.available<50Mi", "--eviction-pressure-transition-period=30s"];
/**
 * The kubelet only removes images of containerd. Docker's images belong to the user, and the process runtime removes its own unused
 * images.
 */
const imageCollection = (runtime: ClusterSpec["runtime"]): string[] =>
  runtime === "containerd" ? COLLECTION : ["--image-gc-high-threshold=100"];
/**
 * The longest wait before a crashed component is started again. The store ends when its disk is full, and should be back soon after
 * space has been freed. Upstream's kubelet would wait for up to five minutes.
 */
const CONTROL_PLANE_RESTARTS = "--max-container-restart-period=20s";

/** Containerd can't run processes in the machine's own file system, as the cluster's components need. So there is a second runtime. */
function runtimeEndpoints({ spec, machine, layout }: MachineFacts, folder: MachineLayout): string[] {
  if (spec.runtime !== "containerd") return [`--container-runtime-endpoint=unix://${folder.criSocket}`];
  return [
    `--container-runtime-endpoint=unix://${containerdPaths(folder).socket}`,
    `--runtime-handler-endpoints=process=unix://${folder.criSocket}`,
    `--cgroup-root=/${containerdCgroup(layout, machine.name)}`,
  ];
}

/**
 * Our own runtime checks subPaths itself. Docker and containerd need mounts of the kubelet, but Docker doesn't see them if the kubelet is
 * in the user namespace of a cluster without root.
 */
const needsSubPathMounts = ({ spec }: MachineFacts): boolean =>
  spec.runtime === "containerd" || (spec.runtime === "docker" && getuid?.() === 0);

function kubeletArgs(facts: MachineFacts, folder: MachineLayout): string[] {
  const { machine, spec } = facts;
  const isControlPlane = machine.role === "control-plane";
  const role = isControlPlane ? "node-role.kubernetes.io/control-plane" : "node-role.kubernetes.io/worker";
  const pki = (name: string) => join(folder.kubelet, "pki", name);
  const taints = machine.taints ?? (isControlPlane ? ["node-role.kubernetes.io/control-plane:NoSchedule"] : []);
  const labels = [`${role}=`, ...Object.entries(machine.labels ?? {}).map(([key, value]) => `${key}=${value}`)];
  // Drivers for storage and devices mount this folder. So they need no change for a machine whose files lie in a folder of the host.
  const ownMounts = { "/var/lib/kubelet": folder.kubelet, ...machine.mounts };
  const mounts = Object.entries(ownMounts).map(([path, hostPath]) => `${path}=${hostPath}`);
  const args = [
    `--kubeconfig=${join(folder.kubernetes, "kubelet.conf")}`,
    `--hostname-override=${machine.name}`,
    `--node-ip=${addressesOf(spec.network, machine.address).join(",")}`,
    ...(isIPv6Only(spec.network) ? ["--address=::"] : []),
    `--root-dir=${folder.kubelet}`,
    ...runtimeEndpoints(facts, folder),
    `--pod-manifest-path=${folder.manifests}`,
    `--pod-logs-dir=${folder.podLogs}`,
    `--cni-conf-dir=${folder.cniConf}`,
    `--cluster-dns=${dnsAddress(spec)}`,
    `--cluster-domain=${DNS_DOMAIN}`,
    `--resolv-conf=${facts.layout.resolvConf}`,
    `--client-ca-file=${join(folder.pki, "ca.crt")}`,
    `--tls-cert-file=${pki("kubelet.crt")}`,
    `--tls-private-key-file=${pki("kubelet.key")}`,
    `--node-labels=${labels.join(",")}`,
    ...(taints.length > 0 ? [`--register-with-taints=${taints.join(",")}`] : []),
    `--host-path-mounts=${mounts.join(",")}`,
    `--mount-subpaths=${needsSubPathMounts(facts)}`,
    // Docker's daemon isn't started by us and may not see the kubelet's mounts. Every pod would then find its token's folder empty.
    `--secrets-in-memory=${spec.runtime !== "docker"}`,
    `--parallel-starts-dir=${facts.layout.starts}`,
    ...EVICTION,
    ...imageCollection(spec.runtime),
    ...(isControlPlane ? [CONTROL_PLANE_RESTARTS, "--static-pod-runtime-handler=process"] : []),
    // The cloud's network has the routes to the pods of other nodes.
    ...(spec.cloud ? ["--cloud-provider=external", "--pod-routes=false"] : []),
    ...(spec.failover === "fast" ? ["--node-status-update-frequency=1s", "--node-lease-duration-seconds=4"] : []),
  ];
  return withFlags(args, spec.flags.kubelet, machine.kubeletFlags);
}
