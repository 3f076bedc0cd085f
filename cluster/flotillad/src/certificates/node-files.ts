import { existsSync } from "node:fs";
import { join } from "node:path";
import { joinHostPort } from "@flotilla/base";
import type { NodeLayout } from "@flotilla/cluster-spec";
import {
  apiServiceAddress,
  type ClusterSpec,
  getDistribution,
  getNodeAddresses,
  listControlPlanes,
  NODE_PATHS,
  type NodeSpec,
  nodeAddress,
} from "@flotilla/cluster-spec";
import { writeKeyPair } from "@flotilla/cluster-spec/certificates/index.ts";
import {
  type ClusterCas,
  CONTROL_PLANE_KEY_PAIRS,
  type ControlPlaneNames,
  type IssueEnv,
  issue,
  issueAdmin,
  issueControlPlane,
  issueFrontProxy,
  issueKubelet,
  type KeyPair,
  type KubeconfigOptions,
  kubeconfigYaml,
} from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";

const SECRET_MODE = 0o600;
const CURRENT = "pki/kubelet-client-current.pem";
const CLOUD_MANAGER = "system:cloud-controller-manager";
const SUPER_ADMIN = "kubernetes-super-admin";
const FEDERATION = "system:federation";

export interface NodeCredentialsInput {
  spec: ClusterSpec;
  node: NodeSpec;
  layout: NodeLayout;
  cas: ClusterCas;
  env: IssueEnv;
}

/** Returns the paths of all files that `writeNodeCredentials` may write. */
export function credentialFiles({ pki, kubelet, kubernetes }: NodeLayout): string[] {
  const pairs = ["ca", "etcd/ca", "front-proxy-ca", ...CONTROL_PLANE_KEY_PAIRS];
  const users = [
    "kubelet",
    "kube-proxy",
    "dns",
    "scheduler",
    "controller-manager",
    "cloud-controller-manager",
    "federation",
    "admin",
    "super-admin",
  ];

  return [
    ...pairs.flatMap((name) => [join(pki, `${name}.crt`), join(pki, `${name}.key`)]),
    join(pki, "sa.pub"),
    join(pki, "sa.key"),
    join(kubelet, "pki"),
    ...users.map((name) => join(kubernetes, `${name}.conf`)),
  ];
}

/**
 * Writes a node's certificates and kubeconfigs, with the same names as kubeadm. Existing files are
 * kept.
 */
export function writeNodeCredentials(input: NodeCredentialsInput): void {
  const { node, layout, cas, env } = input;
  const pki = (name: string) => join(layout.pki, name);
  if (existsSync(join(layout.kubernetes, "kubelet.conf"))) {
    if (node.role === "control-plane" && !existsSync(pki("front-proxy-client.crt")))
      writeFrontProxy(input);
    return;
  }
  replaceFile(pki("ca.crt"), cas.ca.cert);
  const kubelet = issueKubelet(
    cas,
    { name: node.name, addresses: getNodeAddresses(input.spec.network, node.address) },
    env,
  );
  writeKeyPair(join(layout.kubelet, "pki/kubelet"), kubelet.serving);
  // The kubelet rotates the certificate in this file.
  replaceFile(join(layout.kubelet, CURRENT), kubelet.client.cert + kubelet.client.key, SECRET_MODE);
  const proxy = user(input, "system:kube-proxy");
  const dns = user(input, "system:kube-dns");
  writeConf(input, "kube-proxy.conf", "system:kube-proxy", proxy);
  writeConf(input, "dns.conf", "system:kube-dns", dns);
  if (node.role === "control-plane") writeControlPlane(input);
  // This file must be written last: it marks the set as complete for the next start.
  const current = join(NODE_PATHS.kubelet, CURRENT);
  writeConf(input, "kubelet.conf", `system:node:${node.name}`, {
    certFile: current,
    keyFile: current,
  });
}

function writeControlPlane(input: NodeCredentialsInput): void {
  const { node, layout, cas, env } = input;
  const pki = (name: string) => join(layout.pki, name);
  const certs = issueControlPlane(cas, listCertificateNames(input.spec, node), env);

  replaceFile(pki("ca.key"), cas.ca.key, SECRET_MODE);
  writeKeyPair(pki("etcd/ca"), cas.etcdCa);
  replaceFile(pki("front-proxy-ca.crt"), cas.frontProxyCa.cert);
  replaceFile(pki("sa.pub"), cas.serviceAccount.publicPem);
  replaceFile(pki("sa.key"), cas.serviceAccount.privatePem, SECRET_MODE);

  for (const base of CONTROL_PLANE_KEY_PAIRS) writeKeyPair(pki(base), certs[base]);

  writeConf(input, "scheduler.conf", "system:kube-scheduler", certs.scheduler);
  writeConf(
    input,
    "controller-manager.conf",
    "system:kube-controller-manager",
    certs.controllerManager,
  );
  if (input.spec.cloud)
    writeConf(input, "cloud-controller-manager.conf", CLOUD_MANAGER, user(input, CLOUD_MANAGER));
  if (input.spec.federation)
    writeConf(input, "federation.conf", FEDERATION, user(input, FEDERATION));
  writeConf(input, "admin.conf", "kubernetes-admin", issueAdmin(cas, env));
  writeConf(input, "super-admin.conf", SUPER_ADMIN, issueAdmin(cas, env, SUPER_ADMIN));
}

/** Returns the subject alternative names for a control plane node's serving certificates. */
export function listCertificateNames(
  spec: ClusterSpec,
  { name, address }: NodeSpec,
): ControlPlaneNames {
  const others = getNodeAddresses(spec.network, address).filter((other) => other !== address);
  const ofUser = spec.controlPlane?.certSANs ?? [];
  return {
    node: name,
    address,
    extra: [...others, apiServiceAddress(spec), spec.loadBalancer, ...ofUser],
  };
}

/** Returns an administrator's kubeconfig that works on any node. */
export const formatAdminKubeconfig = (spec: ClusterSpec, cas: ClusterCas, env: IssueEnv): string =>
  kubeconfigYaml({
    clusterName: spec.name,
    server: `https://${joinHostPort(spec.loadBalancer, 6443)}`,
    caCert: cas.ca.cert,
    user: "kubernetes-admin",
    credentials: issueAdmin(cas, env),
  });

function writeFrontProxy({ layout, cas, env }: NodeCredentialsInput): void {
  replaceFile(join(layout.pki, "front-proxy-ca.crt"), cas.frontProxyCa.cert);
  writeKeyPair(join(layout.pki, "front-proxy-client"), issueFrontProxy(cas, env));
}

function user(input: NodeCredentialsInput, commonName: string): KeyPair {
  return issue(input.cas.ca, { subject: { commonName }, usages: ["client"] }, input.env);
}

function writeConf(
  input: NodeCredentialsInput,
  name: string,
  userName: string,
  credentials: KubeconfigOptions["credentials"],
): void {
  const { spec, node, layout, cas } = input;
  // As with kubeadm, addons use the load balancer on control plane nodes too.
  const isLocal = node.role === "control-plane" && !["kube-proxy.conf", "dns.conf"].includes(name);
  const server = isLocal ? nodeAddress(spec, node) : spec.loadBalancer;
  const options: KubeconfigOptions = {
    clusterName: spec.name,
    server: `https://${joinHostPort(server, 6443)}`,
    caCert: cas.ca.cert,
    user: userName,
    credentials,
    grpcServers: grpcServers(spec, node),
  };
  replaceFile(join(layout.kubernetes, name), kubeconfigYaml(options), SECRET_MODE);
}

/**
 * Orders the API servers for the shortcut `api-failover`. Control plane nodes prefer the local one.
 * Workers start at different offsets to spread the load.
 */
function grpcServers(spec: ClusterSpec, node: NodeSpec): string[] {
  if (!getDistribution(spec).capabilities.grpcApi) return [];

  const all = listControlPlanes(spec);
  const localIndex = all.findIndex((each) => each.name === node.name);
  const first = localIndex >= 0 ? localIndex : Number(node.address.split(".")[3]) % all.length;
  return [...all.slice(first), ...all.slice(0, first)].map((m) =>
    joinHostPort(nodeAddress(spec, m), 6444),
  );
}
