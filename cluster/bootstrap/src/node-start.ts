import { chmodSync, mkdirSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { retry } from "@flotilla/base";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { registerComponentImages } from "@flotilla/cluster-spec/manifests/index.ts";
import { type BasePorts, replaceFile } from "@flotilla/process";
import type { HostPorts } from "./dependencies.ts";
import { hostInstall, installProgram } from "./install.ts";
import type { HostLayout } from "./layout.ts";
import { type NodeFacts, writeNode } from "./node-file.ts";
import { goDuration, type Terminal } from "./output.ts";
import { flagsFile } from "./processes.ts";
import { startKeeper } from "./supervisor.ts";
import { isHealthy } from "./wait.ts";

/** How long kubeadm waits for a kubelet, and for a control plane. */
export const PATIENCE_MS = 4 * 60_000;
const PAUSE_MS = 500;

export interface NodeStart {
  node: NodeFacts;
  /** The text of a KubeletConfiguration. */
  configuration: string;
  /** Further flags for the kubelet. */
  flags?: readonly string[];
  /** The folder of the bundles that are installed on this host. */
  dist: string;
}

/** Installs what a node needs, writes the kubelet's settings, and starts it. kubeadm calls this the phase `kubelet-start`. */
export async function startNode(
  layout: HostLayout,
  { node, configuration, flags = [], dist }: NodeStart,
  { terminal, keep }: Pick<HostPorts, "terminal" | "keep">,
): Promise<void> {
  const { manifests, pki, cniConf, kubelet, cri, podLogs, logs, run } = layout.host;
  for (const folder of [manifests, pki, cniConf, join(kubelet, "pki"), cri, podLogs, logs, run]) mkdirSync(folder, { recursive: true });
  // Pods' files are in these folders, too. Other users could start programs among them that run as root.
  for (const folder of [layout.state, run]) chmodSync(folder, 0o700);
  await installNode(layout, dist);
  writeNode(layout, node);
  const own = [
    `--container-runtime-endpoint=unix://${layout.host.criSocket}`,
    ...(node.name === hostname().toLowerCase() ? [] : [`--hostname-override=${node.name}`]),
    `--node-ip=${node.address}`,
    ...flags,
  ];
  terminal.say(`[kubelet-start] Writing kubelet environment file with flags to file ${JSON.stringify(layout.kubeletFlags)}`);
  replaceFile(layout.kubeletFlags, flagsFile(own));
  terminal.say(`[kubelet-start] Writing kubelet configuration to file ${JSON.stringify(layout.kubeletConfig)}`);
  replaceFile(layout.kubeletConfig, configuration);
  terminal.say("[kubelet-start] Starting the kubelet");
  if (keep) return keep(layout, node.name);
  const hint = await startKeeper(layout);
  if (hint) terminal.say(`[kubelet-start] ${hint}`);
}

/** Copies the components to their place, and lets static pods use them as images. */
export async function installNode(layout: HostLayout, dist: string): Promise<void> {
  installProgram(layout, dist);
  await registerComponentImages(layout.images, hostInstall(layout), {} as ClusterSpec);
}

const KUBELET_HELP = (logs: string): string => `
Unfortunately, an error has occurred, likely caused by:
	- The kubelet is not running
	- The kubelet is unhealthy due to a misconfiguration of the node in some way (required cgroups disabled)

Its log is ${logs}/kubelet.log
`;

/** Waits until the kubelet says that it is healthy. */
export async function waitForKubelet({ logs }: HostLayout, { clock }: BasePorts, terminal: Terminal): Promise<void> {
  const url = "http://127.0.0.1:10248/healthz";
  terminal.say(`[kubelet-check] Waiting for a healthy kubelet at ${url}. This can take up to ${goDuration(PATIENCE_MS)}`);
  const since_ms = clock.monotonic();
  const elapsed = () => goDuration(clock.monotonic() - since_ms);
  await retry(clock, { timeout_ms: PATIENCE_MS, interval_ms: PAUSE_MS }, () => isHealthy(url)).catch((error) => {
    terminal.say(`[kubelet-check] The kubelet is not healthy after ${elapsed()}`);
    terminal.say(KUBELET_HELP(logs));
    throw error;
  });
  terminal.say(`[kubelet-check] The kubelet is healthy after ${elapsed()}`);
}
