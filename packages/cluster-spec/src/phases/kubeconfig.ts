// kubeadm's phase `kubeconfig`: the .conf files in /etc/kubernetes.

import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import { issueUser, type KubeconfigOptions, kubeconfigYaml, type Subject } from "@flotilla/pki";
import { ADMIN_GROUP } from "../addons/kubeadm.ts";
import { getDistribution } from "../distribution.ts";
import { NODE_PATHS } from "../node-paths.ts";
import { type ClusterSpec, listCreatedAs, type NodeSpec, nodeAddress } from "../spec.ts";
import { type NodeFile, type PhaseInput, SECRET_MODE } from "./phase.ts";

/** The user of admin.conf. Its permissions come from RBAC, so they can be revoked. */
export const ADMIN: Subject = { commonName: "kubernetes-admin", organizations: [ADMIN_GROUP] };

/** The user of super-admin.conf, who bypasses RBAC and API Priority and Fairness. */
export const SUPER_ADMIN: Subject = {
  commonName: "kubernetes-super-admin",
  organizations: ["system:masters"],
};

/** The file with the kubelet's client certificate and key. The kubelet rotates them. */
export const KUBELET_CERTIFICATE = join(NODE_PATHS.kubelet, "pki/kubelet-client-current.pem");

/** The addresses at which a kubeconfig's user reaches the API. */
type ApiEndpoint = Pick<KubeconfigOptions, "server" | "grpcServers">;

/**
 * Creates the kubeconfigs of a control plane node's administrators and static pods.
 * @param adminEndpoint the endpoint of admin.conf. The others use the node's own API server
 */
export function createControlPlaneKubeconfigs(
  input: PhaseInput,
  adminEndpoint: ApiEndpoint,
): NodeFile[] {
  const local = getNodeEndpoint(input);
  const forComponent = (name: string, commonName: string) =>
    createKubeconfig(input, name, { commonName }, local);

  const files = [
    createKubeconfig(input, "admin.conf", ADMIN, adminEndpoint),
    createKubeconfig(input, "super-admin.conf", SUPER_ADMIN, { server: local.server }),
    forComponent("controller-manager.conf", "system:kube-controller-manager"),
    forComponent("scheduler.conf", "system:kube-scheduler"),
  ];
  if (input.spec.cloud) {
    files.push(forComponent("cloud-controller-manager.conf", "system:cloud-controller-manager"));
  }
  if (input.spec.federation) files.push(forComponent("federation.conf", "system:federation"));
  return files;
}

/** Creates kubelet.conf, which refers to `KUBELET_CERTIFICATE`. */
export function createKubeletKubeconfig(input: PhaseInput): NodeFile {
  return toFile(input, "kubelet.conf", {
    ...getNodeEndpoint(input),
    user: `system:node:${input.node.name}`,
    credentials: { certFile: KUBELET_CERTIFICATE, keyFile: KUBELET_CERTIFICATE },
  });
}

/**
 * Creates the kubeconfigs of kube-proxy and DNS. As with kubeadm, they use the tokens of their pods,
 * and the load balancer on control plane nodes too.
 */
export function createAddonKubeconfigs(input: PhaseInput): NodeFile[] {
  return ["kube-proxy.conf", "dns.conf"].map((name) =>
    toFile(input, name, {
      ...getNodeEndpoint(input),
      server: getLoadBalancerUrl(input.spec),
      user: "default",
      credentials: { tokenFile: "/var/run/secrets/kubernetes.io/serviceaccount/token" },
    }),
  );
}

/** Creates a kubeconfig with a new client certificate for this user. */
export function createKubeconfig(
  input: PhaseInput,
  name: string,
  user: Subject,
  endpoint: ApiEndpoint,
): NodeFile {
  const credentials = issueUser(input.cas, user, input.env);
  return toFile(input, name, { ...endpoint, user: user.commonName, credentials });
}

function toFile(
  { spec, cas }: PhaseInput,
  name: string,
  options: Omit<KubeconfigOptions, "clusterName" | "caCert">,
): NodeFile {
  const text = kubeconfigYaml({ clusterName: spec.name, caCert: cas.ca.cert, ...options });
  return { path: join(NODE_PATHS.kubernetes, name), text, mode: SECRET_MODE };
}

const formatApiUrl = (host: string): string => `https://${joinHostPort(host, 6443)}`;

export const getLoadBalancerUrl = (spec: ClusterSpec): string => formatApiUrl(spec.loadBalancer);

/** Returns a control plane node's own API server, or the load balancer for a worker. */
export function getNodeEndpoint({ spec, node }: PhaseInput): ApiEndpoint {
  const host = node.role === "control-plane" ? nodeAddress(spec, node) : spec.loadBalancer;
  return { server: formatApiUrl(host), grpcServers: listGrpcServers(spec, node) };
}

/**
 * Orders the API servers for the shortcut `api-failover`. Control plane nodes prefer the local one.
 * Workers start at different offsets to spread the load.
 */
function listGrpcServers(spec: ClusterSpec, node: NodeSpec): string[] {
  if (!getDistribution(spec).capabilities.grpcApi) return [];

  const all = listCreatedAs(spec, "control-plane");
  const localIndex = all.findIndex((each) => each.name === node.name);
  const first = localIndex >= 0 ? localIndex : Number(node.address.split(".")[3]) % all.length;
  return [...all.slice(first), ...all.slice(0, first)].map((each) =>
    joinHostPort(nodeAddress(spec, each), 6444),
  );
}
