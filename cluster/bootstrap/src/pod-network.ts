import { readFileSync } from "node:fs";
import { ConfigMaps } from "@flotilla/api";
import { loadKubeconfig } from "@flotilla/client";
import { formatPodNetwork } from "@flotilla/cluster-spec/addons/index.ts";
import type { MachineDeps } from "./dependencies.ts";
import { parseClusterSettings } from "./join-control-plane.ts";
import { wrapError } from "./output.ts";

/**
 * Prints the manifest of Flotilla's pod network, for clusters created by kubeadm, which have none
 * by default.
 */
export async function printPodNetwork(deps: MachineDeps, kubeconfig: string): Promise<void> {
  const access = loadKubeconfig(kubeconfig, (path) => readFileSync(path, "utf8"));
  const client = deps.connect(access);

  try {
    const { data } = await client
      .get(ConfigMaps, "kubeadm-config", { namespace: "kube-system" })
      .catch((error) => {
        throw wrapError("failed to get config map", error);
      });
    const settings = parseClusterSettings(data?.["ClusterConfiguration"] ?? "");
    if (!settings.podSubnet) {
      throw new Error("this cluster has no pod CIDR: 'kubeadm init' needs --pod-network-cidr");
    }

    const address = new URL(access.server).hostname;
    const { machine } = deps;
    const spec = machine.buildSpec(
      { name: "", address },
      { ...settings, controlPlaneEndpoint: "", failover: "default" },
    );
    deps.terminal.print(formatPodNetwork(machine.getAddonConfig(spec)));
  } finally {
    client.close();
  }
}
