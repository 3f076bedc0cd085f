import { existsSync } from "node:fs";
import { join } from "node:path";
import { componentEnv, nodeCommand } from "@flotilla/cluster-spec";
import { NodeConfig } from "@flotilla/rpc/node";
import { AGENT_PORT } from "./agent-port.ts";
import { hostInstall } from "./install.ts";
import type { HostLayout } from "./layout.ts";

/**
 * Describes this host to its agent. Two services make it a node, and the kubelet starts everything
 * else.
 */
export function hostConfig(layout: HostLayout, name: string): NodeConfig {
  const install = hostInstall(layout);
  const { root, kubelet, cri, criSocket, podLogs } = layout.host;

  const command = (component: string, args: string[]) => ({
    argv: [...nodeCommand(install, component), ...args],
    env: componentEnv(install),
  });

  const service = (component: string, args: string[]) => ({
    name: component,
    command: command(component, args),
    logFile: join(layout.logs, `${component}.log`),
    recordFile: join(layout.run, `${component}.json`),
  });

  return NodeConfig.create({
    name,
    paths: { root, kubelet, runtime: cri, criSocket, podLogs },
    services: [
      service("container-runtime", runtimeArgs(layout)),
      {
        ...service("kubelet", [
          ...kubeletArgs(layout),
          `--faultfs=${join(install.dist, "faultfs.mjs")}`,
        ]),
        environmentFile: layout.kubeletFlags,
        argumentsVariable: VARIABLE,
      },
    ],
    shell: {
      env: {
        PATH: install.path,
        HOME: "/root",
        PS1: `${name}# `,
        KUBECONFIG: layout.adminKubeconfig,
      },
    },
    faultAgent: command("fault-agent", []),
    sandbox: { $case: "host", value: { agentPort: AGENT_PORT } },
  });
}

const runtimeArgs = ({
  host,
  images,
  imageStore,
  registriesFile,
  cgroup,
}: HostLayout): string[] => [
  `--listen=unix://${host.criSocket}`,
  `--root-dir=${host.cri}`,
  `--cni-conf-dir=${host.cniConf}`,
  `--image-dir=${images}`,
  `--image-store=${imageStore}`,
  `--registries-config=${registriesFile}`,
  `--cgroup-parent=${cgroup}`,
];

/**
 * Returns the flags that kubeadm's packages set in the unit of the kubelet, and those for our own
 * container runtime.
 */
const kubeletArgs = ({
  host,
  kubeletConfig,
  bootstrapKubeconfig,
  starts,
}: HostLayout): string[] => [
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

/**
 * Returns the path of the resolv.conf for pods. systemd-resolved listens on an address that pods
 * can't reach. It lists the upstream servers in a separate file.
 */
const resolvConf = (): string =>
  existsSync(SYSTEMD_RESOLVED) ? SYSTEMD_RESOLVED : "/etc/resolv.conf";

const VARIABLE = "KUBELET_KUBEADM_ARGS";

/** Formats flags like kubeadm's `kubeadm-flags.env`. */
export const flagsFile = (flags: readonly string[]): string => `${VARIABLE}="${flags.join(" ")}"\n`;
