import { kubectlCommand } from "@flotilla/cluster-client/container-hints.ts";
import { KUBEADM_CONFIG_FILE } from "@flotilla/cluster-spec/kubeadm-node.ts";
import type { KubeconfigReply } from "@flotilla/rpc/control";

export interface StartedCluster {
  name: string;
  /** The flags that printed commands need in order to select this cluster. */
  selectionFlags: readonly string[];
  kubeconfig: Pick<KubeconfigReply, "server" | "context">;
  /** The kubeconfig file with the cluster's context. */
  file: string;
  /** Whether that context is the current one. */
  isCurrent: boolean;
  elapsedSeconds: number;
  /** URLs of the Service proxy and the dashboard. */
  services: string;
  page: string;
  /** Whether the cluster runs no pods and distributes its objects to others. */
  isFederation?: boolean;
}

/**
 * Returns the suggested commands for a new cluster.
 * @param command how the user invokes the CLI, such as `npx flotilla`
 * @param removal the command that removes the cluster, if it is in a container. The user then runs
 *   all commands outside of it.
 */
export function nextSteps(started: StartedCluster, command: string, removal?: string): string {
  const {
    name,
    selectionFlags,
    kubeconfig,
    file,
    elapsedSeconds,
    services,
    page: dashboardUrl,
    isFederation,
  } = started;
  const flag = selectionFlags.map((each) => ` ${each}`).join("");
  const kubectl = kubectlCommand({ command, removal });
  // A TTY would change the line endings.
  const saveKubeconfig = `  ${command.replace(/compose( -p \S+)? exec/, "$& -T").replace(" -it ", " ")} kubeconfig${flag} > kubeconfig.yaml      # for kubectl outside of the container`;
  const selectContext = `  ${kubectl} config use-context ${kubeconfig.context}      # kubectl doesn't use this cluster now`;

  const forPods = [
    `  ${kubectl} get nodes -o wide`,
    `  ${kubectl} create deployment web --image=IMAGE`,
    `  ${kubectl} expose deployment web --port=80      # and open ${services.replace("localhost", "web.default.svc.localhost")}`,
    `  ${command} status${flag}`,
    `  ${command} kill etcd-leader${flag}      # and watch the failover`,
  ];
  const forClusters = [
    `  ${command} federation join CLUSTER${flag}      # the name of another cluster on this host`,
    `  ${kubectl} get clusters`,
    `  ${command} status${flag}`,
  ];

  return [
    "",
    `Cluster "${name}" is up after ${elapsedSeconds.toFixed(1)} s: ${kubeconfig.server}${removal ? "" : `, context ${kubeconfig.context} in ${file}`}`,
    ...(isFederation ? [] : [`Open your Services and Ingresses in your browser: ${services}`]),
    `Dashboard: ${dashboardUrl}`,
    "",
    "Next steps:",
    ...(removal ? [saveKubeconfig] : []),
    ...(started.isCurrent ? [] : [selectContext]),
    ...(isFederation ? forClusters : forPods),
    `  ${removal ?? `${command} down${flag}`}`,
    "",
  ].join("\n");
}

interface BlankNodes extends Pick<StartedCluster, "name" | "selectionFlags" | "page"> {
  nodes: readonly { name: string }[];
  /** The version of upstream's kubeadm. Empty if the nodes have Flotilla's. */
  upstream: string | undefined;
}

/**
 * Returns the instructions that `up` prints instead of `nextSteps` for nodes that wait for `kubeadm
 * init`.
 */
export function kubeadmSteps(
  { name, selectionFlags, nodes, page, upstream }: BlankNodes,
  command: string,
  removal?: string,
): string {
  const flag = selectionFlags.map((each) => ` ${each}`).join("");
  const addContext = `  ${command} up${flag}      # afterwards, to add the cluster to your kubeconfig`;

  return [
    "",
    `The nodes of "${name}" are running, without a cluster.`,
    `Dashboard: ${page}`,
    "",
    "Next steps:",
    `  ${command} ssh${flag} ${nodes[0]?.name}      # and there: kubeadm init${upstream ? ` --config ${KUBEADM_CONFIG_FILE}` : ""}`,
    ...(removal ? [] : [addContext]),
    `  ${removal ?? `${command} down${flag}`}`,
    "",
  ].join("\n");
}
