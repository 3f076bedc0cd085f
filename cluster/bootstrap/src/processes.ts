import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { componentEnv, type Install, nodeCommand } from "@flotilla/cluster-spec";
import type { ProcessSpec } from "@flotilla/supervisor";
import { hostInstall } from "./install.ts";
import type { HostLayout } from "./layout.ts";

/** The two processes that make a host a node. The kubelet starts everything else. */
export function nodeProcesses(layout: HostLayout): ProcessSpec[] {
  const install = hostInstall(layout);
  return [
    processSpec(layout, install, "container-runtime", () => runtimeArgs(layout)),
    processSpec(layout, install, "kubelet", () => [...kubeletArgs(layout), ...flagsOf(readFileSync(layout.kubeletFlags, "utf8"))]),
  ];
}

const processSpec = (layout: HostLayout, install: Install, component: string, args: () => string[]): ProcessSpec => ({
  component,
  argv: () => [...nodeCommand(install, component), ...args()],
  env: componentEnv(install),
  logFile: join(layout.logs, `${component}.log`),
  recordFile: join(layout.run, `${component}.json`),
});

const runtimeArgs = ({ host, images, imageStore, registriesFile, cgroup }: HostLayout): string[] => [
  `--listen=unix://${host.criSocket}`,
  `--root-dir=${host.cri}`,
  `--cni-conf-dir=${host.cniConf}`,
  `--image-dir=${images}`,
  `--image-store=${imageStore}`,
  `--registries-config=${registriesFile}`,
  `--cgroup-parent=${cgroup}`,
];

/** The flags that kubeadm's packages set in the unit of the kubelet, and those for our own container runtime. */
const kubeletArgs = ({ host, kubeletConfig, bootstrapKubeconfig, starts }: HostLayout): string[] => [
  `--bootstrap-kubeconfig=${bootstrapKubeconfig}`,
  `--kubeconfig=${join(host.kubernetes, "kubelet.conf")}`,
  `--config=${kubeletConfig}`,
  "--static-pod-runtime-handler=process",
  "--mount-subpaths=false",
  // The DaemonSet pod-network connects the pods of different hosts.
  "--pod-routes=false",
  `--parallel-starts-dir=${starts}`,
  `--resolv-conf=${resolvConf()}`,
];

const SYSTEMD_RESOLVED = "/run/systemd/resolve/resolv.conf";

/** systemd-resolved listens on an address that pods can't reach. It lists the upstream servers in a separate file. */
const resolvConf = (): string => (existsSync(SYSTEMD_RESOLVED) ? SYSTEMD_RESOLVED : "/etc/resolv.conf");

const VARIABLE = "KUBELET_KUBEADM_ARGS";

/** Formats flags like kubeadm's `kubeadm-flags.env`. */
export const flagsFile = (flags: readonly string[]): string => `${VARIABLE}="${flags.join(" ")}"\n`;

/** Reads the flags from such a file, which users may have edited. */
export function flagsOf(text: string): string[] {
  const value = new RegExp(`^${VARIABLE}="?(.*?)"?$`, "m").exec(text)?.[1] ?? "";
  return value.split(/\s+/).filter((flag) => flag !== "");
}
