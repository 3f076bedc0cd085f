import { chmodSync, mkdirSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { retry } from "@flotilla/base";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { registerComponentImages } from "@flotilla/cluster-spec/manifests/index.ts";
import { replaceFile } from "@flotilla/process";
import type { HostDeps, MachineDeps } from "./dependencies.ts";
import { isHealthy } from "./health-probe.ts";
import { hostInstall, installBinaries } from "./install.ts";
import { type HostLayout, hostLayout } from "./layout.ts";
import { type NodeIdentity, writeNode } from "./node-file.ts";
import { goDuration, type Terminal } from "./output.ts";
import { flagsFile } from "./processes.ts";
import { startSupervisor } from "./supervisor.ts";

/** How long kubeadm waits for a kubelet, and for a control plane. */
export const STARTUP_TIMEOUT_MS = 4 * 60_000;
const POLL_INTERVAL_MS = 500;

export interface NodeStart {
  node: NodeIdentity;
  /** The text of a KubeletConfiguration. */
  configuration: string;
  /** Extra kubelet flags. */
  flags?: readonly string[];
  /** The directory with the bundles to install. */
  dist: string;
}

/**
 * Installs what a host needs to be a node, writes the kubelet's settings, and starts it.
 */
export async function startNode(
  layout: HostLayout,
  { node, configuration, flags = [], dist }: NodeStart,
  { terminal }: Pick<HostDeps, "terminal">,
): Promise<void> {
  const { manifests, pki, cniConf, kubelet, cri, podLogs, logs, run } = layout.host;
  for (const dir of [manifests, pki, cniConf, join(kubelet, "pki"), cri, podLogs, logs, run]) {
    mkdirSync(dir, { recursive: true });
  }
  // These directories also hold pods' files, among which other users could run binaries as root.
  for (const dir of [layout.state, run]) chmodSync(dir, 0o700);
  await installNode(layout, dist);
  writeNode(layout, node);

  const kubeletFlags = [
    `--container-runtime-endpoint=unix://${layout.host.criSocket}`,
    ...(node.name === hostname().toLowerCase() ? [] : [`--hostname-override=${node.name}`]),
    `--node-ip=${node.address}`,
    ...flags,
  ];
  writeKubeletFiles(terminal, flagsFile(kubeletFlags), configuration);

  const hint = await startSupervisor(layout);
  if (hint) terminal.print(`[kubelet-start] ${hint}`);
}

/** Writes kubeadm-flags.env and config.yaml, and announces the kubelet's start. */
export function writeKubeletFiles(terminal: Terminal, flags: string, configuration: string): void {
  const { kubeletFlags, kubeletConfig } = hostLayout("");
  terminal.print(
    `[kubelet-start] Writing kubelet environment file with flags to file ${JSON.stringify(kubeletFlags)}`,
  );
  replaceFile(kubeletFlags, flags);
  terminal.print(
    `[kubelet-start] Writing kubelet configuration to file ${JSON.stringify(kubeletConfig)}`,
  );
  replaceFile(kubeletConfig, configuration);

  terminal.print("[kubelet-start] Starting the kubelet");
}

/** Installs the components and registers them as images for static pods. */
async function installNode(layout: HostLayout, dist: string): Promise<void> {
  installBinaries(layout, dist);
  await registerComponentImages(layout.images, hostInstall(layout), {
    multiHost: {},
  } as ClusterSpec);
}

const KUBELET_HELP = (logHint: string): string => `
Unfortunately, an error has occurred, likely caused by:
	- The kubelet is not running
	- The kubelet is unhealthy due to a misconfiguration of the node in some way (required cgroups disabled)

${logHint}
`;

/** Waits until the kubelet's /healthz succeeds. */
export async function waitForKubelet({ clock, terminal, machine }: MachineDeps): Promise<void> {
  const url = "http://127.0.0.1:10248/healthz";
  terminal.print(
    `[kubelet-check] Waiting for a healthy kubelet at ${url}. This can take up to ${goDuration(STARTUP_TIMEOUT_MS)}`,
  );
  const sinceMs = clock.monotonic();
  const elapsed = () => goDuration(clock.monotonic() - sinceMs);
  await retry(clock, { timeoutMs: STARTUP_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS }, () =>
    isHealthy(url),
  ).catch((error) => {
    terminal.print(`[kubelet-check] The kubelet is not healthy after ${elapsed()}`);
    terminal.print(KUBELET_HELP(machine.kubeletLogHint));
    throw error;
  });
  terminal.print(`[kubelet-check] The kubelet is healthy after ${elapsed()}`);
}
