import { readFileSync } from "node:fs";
import { ConfigMaps, Nodes } from "@flotilla/api";
import { BUILD, GIT_VERSION, KUBERNETES_MAJOR, KUBERNETES_MINOR, table } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { getDistribution, type KubeadmNode } from "@flotilla/cluster-spec";
import { replaceFile } from "@flotilla/process";
import { type Command, Option } from "commander";
import { parse, stringify } from "yaml";
import { createClient } from "../control-plane.ts";
import type { CommandDeps } from "../dependencies.ts";
import { hostLayout } from "../layout.ts";
import { wrapError } from "../output.ts";

/** Adds `version` and `upgrade`. */
export function addVersionCommands(program: Command, deps: CommandDeps, node: KubeadmNode): void {
  program
    .command("version")
    .description("Print the version of kubeadm.")
    .addOption(new Option("-o, --output <format>").choices(["yaml", "json", "short"]))
    .action(({ output }) => deps.terminal.print(formatVersion(output)));

  const upgrade = program.command("upgrade").description("Upgrade your cluster and its nodes.");
  upgrade
    .command("plan")
    .description("Check which versions are available to upgrade to.")
    .action(() => withClient(deps, "admin.conf", (client) => printPlan(deps, node, client)));
  upgrade
    .command("node")
    .description("Upgrade commands for a node in the cluster.")
    .command("phase")
    .description("Use this command to invoke a single phase of the workflow.")
    .command("kubelet-config")
    .description("Download the kubelet's configuration from the ConfigMap kubelet-config.")
    .action(() =>
      withClient(deps, "kubelet.conf", (client) => downloadKubeletConfig(deps, client)),
    );
}

function formatVersion(output: string | undefined): string {
  const clientVersion = {
    major: String(KUBERNETES_MAJOR),
    minor: String(KUBERNETES_MINOR),
    gitVersion: GIT_VERSION,
    gitCommit: BUILD.commit,
    gitTreeState: BUILD.clean ? "clean" : "dirty",
    buildDate: BUILD.date,
  };
  if (output === "short") return GIT_VERSION;
  if (output === "json") return JSON.stringify({ clientVersion }, null, 2);
  if (output === "yaml") return stringify({ clientVersion });

  const fields = Object.entries(clientVersion).map(
    ([name, value]) => `${name[0]!.toUpperCase()}${name.slice(1)}:"${value}"`,
  );
  return `kubeadm version: &version.Info{${fields.join(", ")}}`;
}

async function withClient(
  deps: CommandDeps,
  kubeconfig: string,
  use: (client: ApiClient) => Promise<void>,
): Promise<void> {
  const client = createClient(deps, kubeconfig);
  await use(client).finally(() => client.close());
}

async function readConfigMap(client: ApiClient, name: string, key: string): Promise<string> {
  const { data } = await client
    .get(ConfigMaps, name, { namespace: "kube-system" })
    .catch((error) => {
      throw wrapError("failed to get config map", error);
    });
  const text = data?.[key];
  if (text === undefined) throw new Error(`no key "${key}" found in config map "${name}"`);
  return text;
}

async function printPlan(
  { terminal }: CommandDeps,
  { spec }: KubeadmNode,
  client: ApiClient,
): Promise<void> {
  terminal.print(
    '[upgrade/config] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...',
  );
  const configuration = await readConfigMap(client, "kubeadm-config", "ClusterConfiguration");
  terminal.print(`[upgrade/versions] Cluster version: ${parse(configuration)?.kubernetesVersion}`);
  terminal.print(`[upgrade/versions] kubeadm version: ${GIT_VERSION}\n`);

  const { items } = await client.list(Nodes);
  const kubelets = items.map(({ metadata, status }) => [
    "kubelet",
    metadata.name,
    status?.nodeInfo?.kubeletVersion ?? "",
  ]);
  terminal.print(table([["COMPONENT", "NODE", "CURRENT"], ...kubelets]));
  terminal.print(
    getDistribution(spec).releases.length > 0
      ? "To upgrade this cluster, run outside of the node: flotilla upgrade VERSION"
      : "Flotilla's components have only this version. A cluster from 'flotilla up --upstream' can be upgraded.",
  );
}

async function downloadKubeletConfig({ terminal }: CommandDeps, client: ApiClient): Promise<void> {
  const { kubeletConfig } = hostLayout("");
  const text = await readConfigMap(client, "kubelet-config", "kubelet");

  const backup = `${kubeletConfig}.bak`;
  terminal.print(`[upgrade] Backing up kubelet config file to ${backup}`);
  replaceFile(backup, readFileSync(kubeletConfig, "utf8"));

  terminal.print(`[kubelet-start] Writing kubelet configuration to file "${kubeletConfig}"`);
  replaceFile(kubeletConfig, text);
  terminal.print(
    "[upgrade/kubelet-config] The kubelet configuration for this node was successfully upgraded!",
  );
}
