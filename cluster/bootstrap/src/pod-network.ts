import { readFileSync } from "node:fs";
import { ConfigMaps } from "@flotilla/api";
import { loadKubeconfig } from "@flotilla/client";
import { getInstallDirs } from "@flotilla/cluster-spec";
import { podNetworkObjects } from "@flotilla/cluster-spec/addons/index.ts";
import { componentImage } from "@flotilla/cluster-spec/manifests/index.ts";
import { stringify } from "yaml";
import { buildSpec } from "./control-plane.ts";
import type { HostDeps } from "./dependencies.ts";
import { hostInstall } from "./install.ts";
import { parseClusterSettings } from "./join-control-plane.ts";
import { hostLayout } from "./layout.ts";
import { wrapError } from "./output.ts";

/**
 * Prints the manifest of Flotilla's pod network, for clusters created by kubeadm, which have none
 * by default.
 */
export async function printPodNetwork(deps: HostDeps, kubeconfig: string): Promise<void> {
  const access = loadKubeconfig(kubeconfig, (path) => readFileSync(path, "utf8"));
  const client = deps.connect(access);

  try {
    const { data } = await client
      .get(ConfigMaps, "kubeadm-config", { namespace: "kube-system" })
      .catch((error) => {
        throw wrapError("failed to get config map", error);
      });
    const settings = parseClusterSettings(data?.["ClusterConfiguration"] ?? "");
    if (!settings.podSubnet)
      throw new Error("this cluster has no pod CIDR: 'kubeadm init' needs --pod-network-cidr");

    const address = new URL(access.server).hostname;
    const spec = {
      ...buildSpec({ name: "", address }, { ...settings, failover: "default" }),
      loadBalancer: address,
    };
    const installDirs = getInstallDirs(hostInstall(hostLayout("")));
    const objects = podNetworkObjects({
      spec,
      installDirs,
      image: (component) => componentImage(component, spec),
    });

    deps.terminal.print(
      objects
        .map((object) => stringify(object, { lineWidth: 0, aliasDuplicateObjects: false }))
        .join("---\n"),
    );
  } finally {
    client.close();
  }
}
