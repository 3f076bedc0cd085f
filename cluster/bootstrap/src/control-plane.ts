import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { retry } from "@flotilla/base";
import { type ApiClient, loadKubeconfig } from "@flotilla/client";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { createConfigFiles, createManifests } from "@flotilla/cluster-spec/phases/index.ts";
import type { ClusterSettings, CommandDeps, MachineDeps } from "./dependencies.ts";
import { isHealthy } from "./health-probe.ts";
import { type HostLayout, KUBERNETES } from "./layout.ts";
import {
  CONTROL_PLANE_LABELS,
  CONTROL_PLANE_TAINT,
  markControlPlane,
} from "./mark-control-plane.ts";
import { STARTUP_TIMEOUT_MS, waitForKubelet } from "./node-start.ts";
import { goDuration } from "./output.ts";
import { type Check, dirAvailable, fileAvailable, portOpen } from "./preflight.ts";
import { writeFiles } from "./write-files.ts";

export const API_PORT = 6443;
const PORTS = [API_PORT, 10259, 10257, 2379, 2380];
const COMPONENTS = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"];

/** Returns the name or address at which nodes reach the API. */
export const getApiHost = (
  node: { address: string },
  { controlPlaneEndpoint }: ClusterSettings,
): string => controlPlaneEndpoint.replace(/:\d+$/, "") || node.address;

/** Returns the preflight checks for control plane nodes, in addition to `nodeChecks`. */
export const controlPlaneChecks = ({ host }: HostLayout): Check[] => [
  ...PORTS.map(portOpen),
  ...COMPONENTS.map((component) => fileAvailable(join(host.manifests, `${component}.yaml`))),
  dirAvailable(host.etcdData),
];

/** Writes the static pods of these components. */
export function writeManifests(
  { terminal }: CommandDeps,
  { host }: HostLayout,
  spec: ClusterSpec,
  components = COMPONENTS,
): void {
  mkdirSync(host.etcdData, { recursive: true });
  writeFiles(createConfigFiles(spec));

  for (const manifest of createManifests(spec, spec.nodes[0]!)) {
    if (!components.includes(manifest.component)) continue;
    terminal.print(`[control-plane] Creating static Pod manifest for "${manifest.component}"`);
    writeFiles([manifest]);
  }
}

/** Creates a client from a kubeconfig in /etc/kubernetes. */
export const createClient = ({ connect }: CommandDeps, file: string): ApiClient =>
  connect(loadKubeconfig(join(KUBERNETES, file), (path) => readFileSync(path, "utf8")));

export async function waitForControlPlane(
  deps: MachineDeps,
  { nodes }: ClusterSpec,
): Promise<void> {
  const { clock, terminal } = deps;
  await waitForKubelet(deps);
  terminal.print(
    `[control-plane-check] Waiting for healthy control plane components. This can take up to ${goDuration(STARTUP_TIMEOUT_MS)}`,
  );
  const sinceMs = clock.monotonic();
  const server = `https://${nodes[0]!.address}:${API_PORT}`;
  const check = async (name: string, url: string) => {
    terminal.print(`[control-plane-check] Checking ${name} at ${url}`);
    await retry(clock, { timeoutMs: STARTUP_TIMEOUT_MS, intervalMs: 500 }, () => isHealthy(url));
    terminal.print(
      `[control-plane-check] ${name} is healthy after ${goDuration(clock.monotonic() - sinceMs)}`,
    );
  };
  await Promise.all([
    check("kube-apiserver", `${server}/livez`),
    check("kube-controller-manager", "https://127.0.0.1:10257/healthz"),
    check("kube-scheduler", "https://127.0.0.1:10259/livez"),
  ]);
  // Under load, the API server can be live for a while before it can reach etcd.
  await retry(clock, { timeoutMs: STARTUP_TIMEOUT_MS, intervalMs: 500 }, () =>
    isHealthy(`${server}/readyz`),
  );
}

export async function markControlPlanePhase(
  { clock, terminal }: CommandDeps,
  client: ApiClient,
  name: string,
): Promise<void> {
  const announce = (what: string) =>
    terminal.print(
      `[mark-control-plane] Marking the node ${name} as control-plane by adding the ${what}`,
    );
  announce(`labels: [${Object.keys(CONTROL_PLANE_LABELS).join(" ")}]`);
  announce(`taints [${CONTROL_PLANE_TAINT.key}:${CONTROL_PLANE_TAINT.effect}]`);
  await markControlPlane(client, clock, name);
}
