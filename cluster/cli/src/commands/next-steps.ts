import type { KubeconfigReply } from "@flotilla/rpc/control";
import { DEFAULT_NAME } from "../select-cluster.ts";

export interface Started {
  name: string;
  kubeconfig: Pick<KubeconfigReply, "server" | "context">;
  /** The file that has the cluster's context. */
  file: string;
  elapsed_s: number;
  /** Addresses of the port for all Services, and of the live page. */
  services: string;
  page: string;
  /** Whether the cluster runs no pods and distributes its objects to others. */
  isFederation?: boolean;
}

/**
 * Says what a user can do with a new cluster.
 * @param command how the user calls this program, such as `npx flotilla`
 * @param removal how the cluster is removed, if it is in a container. The user types all commands outside of it then.
 */
export function nextSteps(started: Started, command: string, removal?: string): string {
  const { name, kubeconfig, file, elapsed_s, services, page, isFederation } = started;
  const flag = name === DEFAULT_NAME ? "" : ` --name ${name}`;
  const kubectl = removal ? command.replace(/flotilla$/, "kubectl") : "kubectl";
  // A terminal would change the ends of the lines.
  const saving = `  ${command.replace("compose exec", "compose exec -T").replace(" -it ", " ")} kubeconfig${flag} > kubeconfig.yaml      # for kubectl outside of the container`;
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
    `Cluster "${name}" is up after ${elapsed_s.toFixed(1)} s: ${kubeconfig.server}${removal ? "" : `, context ${kubeconfig.context} in ${file}`}`,
    ...(isFederation ? [] : [`Open your Services and Ingresses in your browser: ${services}`]),
    `Dashboard: ${page}`,
    "",
    "Next steps:",
    ...(removal ? [saving] : []),
    ...(isFederation ? forClusters : forPods),
    `  ${removal ?? `${command} down${flag}`}`,
    "",
  ].join("\n");
}
