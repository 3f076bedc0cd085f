import { existsSync } from "node:fs";
import { join } from "node:path";
import { linkNames } from "@flotilla/forwarding/host-sysctls.ts";
import { PKI, SHARED_FILES } from "./certificates.ts";
import { type HostLayout, STATE } from "./layout.ts";
import { enablesForwarding, networkObjects, recordNodeSysctls } from "./network-objects.ts";
import type { Terminal } from "./output.ts";
import { CONTROL_PLANE_KUBECONFIGS, nodePaths, recordOwnership } from "./ownership.ts";
import { type Check, dirAvailable, fileAvailable } from "./preflight.ts";

/**
 * Detects leftovers of another Kubernetes installation. Our kubelet would overwrite its
 * configuration and delete its pods' volumes as orphans.
 */
export const foreignNodeChecks = ({ host, kubeletConfig, kubeletFlags }: HostLayout): Check[] => [
  dirAvailable(join(host.kubelet, "pods")),
  dirAvailable(join(host.kubelet, "pki")),
  fileAvailable(kubeletConfig),
  fileAvailable(kubeletFlags),
  {
    name: "LinkAvailable-cni0",
    problem: async () =>
      linkNames().includes("cni0") ? "the network interface cni0 already exists" : undefined,
  },
];

const LEAF_KEYS = [
  "apiserver",
  "apiserver-kubelet-client",
  "apiserver-etcd-client",
  "front-proxy-client",
  "etcd/server",
  "etcd/peer",
  "etcd/healthcheck-client",
].map((name) => `${name}.key`);

/** Returns the matching certificate or key file of a key pair. */
const getPairedFile = (file: string): string =>
  file === "sa.key"
    ? "sa.pub"
    : file.replace(/\.\w+$/, (extension) => (extension === ".key" ? ".crt" : ".key"));

/**
 * Finds the keys and kubeconfigs that a new control plane would overwrite. Users may bring CAs,
 * which are used if they are complete.
 * @param downloadsCAs whether the CAs are replaced by the cluster's CAs
 */
export function foreignKeyChecks(
  { host }: HostLayout,
  { downloadsCAs }: { downloadsCAs: boolean },
): Check[] {
  const replaced = SHARED_FILES.filter(
    (file) => downloadsCAs || !existsSync(join(PKI, getPairedFile(file))),
  );
  return [
    ...CONTROL_PLANE_KUBECONFIGS.map((name) => join(host.kubernetes, name)),
    ...[...LEAF_KEYS, ...replaced].map((file) => join(PKI, file)),
  ].map(fileAvailable);
}

/**
 * Records the host's current state and prints what will change. Must be called before anything is
 * written to the host.
 */
export async function claimHost(
  terminal: Terminal,
  layout: HostLayout,
  node: string,
  isControlPlane: boolean,
): Promise<void> {
  const { host } = layout;
  const sysctls = recordNodeSysctls();
  recordOwnership({
    node,
    paths: nodePaths(layout, isControlPlane),
    foreignNetwork: await networkObjects(),
    sysctls,
  });

  const directories = [
    host.kubernetes,
    host.cniConf,
    host.kubelet,
    ...(isControlPlane ? [host.etcdData] : []),
    STATE,
  ];
  terminal.print(`[preflight] This changes the host as follows; 'flotilla reset' removes the files, the service, the interfaces and the rules, and restores the kernel parameters:
\t- files in ${[...directories, host.podLogs, host.logs, layout.run].join(", ")}
\t- a service that runs the kubelet and the container runtime (with systemd: the unit flotilla-node)
\t- the network interfaces cni0, flotilla.1 and services0, with routes and firewall rules for pods and Services
\t- kernel parameters for connection tracking, bridges and node ports`);
  if (enablesForwarding(sysctls)) {
    terminal.print(
      "\t- net.ipv4.ip_forward=1: unless a firewall prevents it, the host routes between all of its networks",
    );
  }
}
