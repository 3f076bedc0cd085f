import { joinHostPort } from "@flotilla/base";
import { type ClusterSpec, listCreatedAs, nodeAddress } from "@flotilla/cluster-spec";
import { HOLLOW_NODES_USER } from "@flotilla/cluster-spec/manifests/index.ts";
import { type ClusterCas, type IssueEnv, issuePrivilegedUser, kubeconfigYaml } from "@flotilla/pki";

/**
 * Returns the kubeconfig of the process that runs the hollow nodes. It impersonates one of them in
 * every request.
 */
export const hollowKubeconfig = (spec: ClusterSpec, cas: ClusterCas, env: IssueEnv): string =>
  kubeconfigYaml({
    clusterName: spec.name,
    server: `https://${joinHostPort(spec.loadBalancer, 6443)}`,
    caCert: cas.ca.cert,
    user: "hollow-nodes",
    credentials: issuePrivilegedUser(cas, env, HOLLOW_NODES_USER),
    grpcServers: listCreatedAs(spec, "control-plane").map((node) =>
      joinHostPort(nodeAddress(spec, node), 6444),
    ),
  });
