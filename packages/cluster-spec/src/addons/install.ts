import { readFileSync } from "node:fs";
import { type Clock, joinHostPort } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { getInstallDirs } from "../install.ts";
import type { Layout } from "../layout.ts";
import { componentImage } from "../manifests/component-images.ts";
import { NODE_INSTALL } from "../node-paths.ts";
import type { ClusterSpec } from "../spec.ts";
import type { ClusterRecord } from "../status.ts";
import { applyAddons } from "./apply.ts";
import type { AddonConfig } from "./objects.ts";

const DNS_REPLICAS = 2;

/**
 * Installs kube-proxy, DNS, runtime classes and the ConfigMaps that describe the cluster. Returns
 * messages as `applyAddons` does.
 */
export async function installAddons(
  client: ApiClient,
  clock: Clock,
  { spec, status }: ClusterRecord,
  { layout, kubeletConfiguration }: { layout: Layout; kubeletConfiguration: string },
): Promise<string[]> {
  const config = {
    ...createAddonConfig(spec),
    nodeStorage: status.nodeStorage,
    kubeletConfiguration,
  };
  const kubeconfig = clusterInfo(readFileSync(layout.adminKubeconfig, "utf8"), spec.loadBalancer);
  return applyAddons(client, clock, config, { kubeconfig, config: JSON.stringify(spec) });
}

export function createAddonConfig(spec: ClusterSpec): AddonConfig {
  return {
    spec,
    image: (component: string) => componentImage(component, spec),
    // Each replica needs its own node. Nodes with user-defined taints don't count, since DNS may
    // not tolerate them.
    dnsReplicas: Math.max(
      1,
      Math.min(DNS_REPLICAS, spec.nodes.filter(({ taints = [] }) => taints.length === 0).length),
    ),
    installDirs: getInstallDirs(NODE_INSTALL),
    // The relay forwards queries to the host's name servers.
    upstreamDns: joinHostPort(spec.loadBalancer, 53),
  };
}

/**
 * Returns the kubeconfig for the public cluster-info ConfigMap. It holds only the address and the
 * CA certificate.
 */
export function clusterInfo(kubeconfig: string, loadBalancer: string): string {
  const ca = /certificate-authority-data: (\S+)/.exec(kubeconfig)?.[1] ?? "";
  return [
    "apiVersion: v1",
    "kind: Config",
    "clusters:",
    '- name: ""',
    "  cluster:",
    `    certificate-authority-data: ${ca}`,
    `    server: https://${loadBalancer}:6443`,
    "",
  ].join("\n");
}
