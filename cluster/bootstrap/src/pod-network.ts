import { readFileSync } from "node:fs";
import { ConfigMaps } from "@flotilla/api";
import { loadKubeconfig } from "@flotilla/client";
import { foldersOf } from "@flotilla/cluster-spec";
import { podNetworkObjects } from "@flotilla/cluster-spec/addons/index.ts";
import { componentImage } from "@flotilla/cluster-spec/manifests/index.ts";
import { stringify } from "yaml";
import { specOf } from "./control-plane.ts";
import type { HostPorts } from "./dependencies.ts";
import { hostInstall } from "./install.ts";
import { clusterFacts } from "./join-control-plane.ts";
import { hostLayout } from "./layout.ts";
import { because } from "./output.ts";

/** Prints the manifest of Flotilla's pod network, for clusters that kubeadm has made. They have none until somebody installs one. */
export async function printPodNetwork(ports: HostPorts, kubeconfig: string): Promise<void> {
  const access = loadKubeconfig(kubeconfig, (path) => readFileSync(path, "utf8"));
  const client = ports.connect(access);
  try {
    const { data } = await client.get(ConfigMaps, "kubeadm-config", { namespace: "kube-system" }).catch((error) => {
      throw because("failed to get config map", error);
    });
    const facts = clusterFacts(data?.["ClusterConfiguration"] ?? "");
    if (!facts.podSubnet) throw new Error("this cluster has no pod CIDR: 'kubeadm init' needs --pod-network-cidr");
    const address = new URL(access.server).hostname;
    const spec = { ...specOf({ name: "", address }, facts), loadBalancer: address };
    const installFolders = foldersOf(hostInstall(hostLayout("")));
    const objects = podNetworkObjects({ spec, installFolders, image: (component) => componentImage(component, spec) });
    ports.terminal.say(objects.map((object) => stringify(object, { lineWidth: 0, aliasDuplicateObjects: false })).join("---\n"));
  } finally {
    client.close();
  }
}
