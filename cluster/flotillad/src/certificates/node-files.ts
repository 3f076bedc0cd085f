import { existsSync, lstatSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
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
  issueControlPlane,
  issueKubelet,
  issuePrivilegedUser,
  type KeyPair,
  type KubeconfigOptions,
  kubeconfigYaml,
} from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { makeNodeDirectory } from "@flotilla/supervisor";

const PUBLIC_MODE = 0o644;
const SECRET_MODE = 0o600;
/** Upstream's kubelet can only rotate its certificate if this is a symlink. */
const CURRENT = "pki/kubelet-client-current.pem";
const INITIAL = "kubelet-client-initial.pem";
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
 * Writes those of a node's certificates and kubeconfigs that are missing, with the same names as
 * kubeadm. A certificate and its key are only written together.
 * @param restore whether to do so on a node that has had them all
 */
export function writeNodeCredentials(input: NodeCredentialsInput, restore: boolean): void {
  const { spec, node, layout, cas, env } = input;
  if (!restore && existsSync(join(layout.kubernetes, "kubelet.conf"))) return;

  const addresses = getNodeAddresses(spec.network, node.address);
  const kubelet = lazily(() => issueKubelet(cas, { name: node.name, addresses }, env));
  ensureFile(input, join(layout.pki, "ca.crt"), () => cas.ca.cert, PUBLIC_MODE);
  ensureKeyPair(input, join(layout.kubelet, "pki/kubelet"), () => kubelet().serving);
  ensureKubeletClient(input, () => kubelet().client);
  ensureConf(input, "kube-proxy.conf", "system:kube-proxy");
  ensureConf(input, "dns.conf", "system:kube-dns");
  if (node.role === "control-plane") writeControlPlane(input);

  // This file must be written last: it marks the set as complete for the next start.
  const current = join(NODE_PATHS.kubelet, CURRENT);
  ensureConf(input, "kubelet.conf", `system:node:${node.name}`, () => ({
    certFile: current,
    keyFile: current,
  }));
}

function writeControlPlane(input: NodeCredentialsInput): void {
  const { spec, node, layout, cas, env } = input;
  const pki = (name: string) => join(layout.pki, name);
  const certs = lazily(() => issueControlPlane(cas, listCertificateNames(spec, node), env));

  const shared = {
    "ca.key": cas.ca.key,
    "etcd/ca.crt": cas.etcdCa.cert,
    "etcd/ca.key": cas.etcdCa.key,
    "front-proxy-ca.crt": cas.frontProxyCa.cert,
    "sa.pub": cas.serviceAccount.publicPem,
    "sa.key": cas.serviceAccount.privatePem,
  };
  for (const [name, text] of Object.entries(shared)) {
    ensureFile(input, pki(name), () => text, name.endsWith(".key") ? SECRET_MODE : PUBLIC_MODE);
  }
  for (const base of CONTROL_PLANE_KEY_PAIRS) ensureKeyPair(input, pki(base), () => certs()[base]);

  ensureConf(input, "scheduler.conf", "system:kube-scheduler", () => certs().scheduler);
  ensureConf(
    input,
    "controller-manager.conf",
    "system:kube-controller-manager",
    () => certs().controllerManager,
  );
  if (spec.cloud) ensureConf(input, "cloud-controller-manager.conf", CLOUD_MANAGER);
  if (spec.federation) ensureConf(input, "federation.conf", FEDERATION);
  ensureConf(input, "admin.conf", "kubernetes-admin", () => issuePrivilegedUser(cas, env));
  ensureConf(input, "super-admin.conf", SUPER_ADMIN, () =>
    issuePrivilegedUser(cas, env, SUPER_ADMIN),
  );
}

function lazily<T>(create: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= create());
}

/** A symlink counts as present, because its target is a path on the node. */
function isMissing({ layout }: NodeCredentialsInput, file: string): boolean {
  makeNodeDirectory(layout.root, dirname(file));
  return !lstatSync(file, { throwIfNoEntry: false });
}

function ensureFile(
  input: NodeCredentialsInput,
  file: string,
  getText: () => string,
  mode = SECRET_MODE,
): void {
  if (isMissing(input, file)) replaceFile(file, getText(), mode);
}

function ensureKubeletClient(input: NodeCredentialsInput, getPair: () => KeyPair): void {
  const link = join(input.layout.kubelet, CURRENT);
  const file = join(dirname(link), INITIAL);
  if (isMissing(input, link)) {
    symlinkSync(INITIAL, link);
  } else if (!isMissing(input, file)) {
    return;
  }

  // This also syncs the link's directory.
  const { cert, key } = getPair();
  replaceFile(file, cert + key, SECRET_MODE);
}

function ensureKeyPair(input: NodeCredentialsInput, base: string, getPair: () => KeyPair): void {
  if (isMissing(input, `${base}.crt`) || isMissing(input, `${base}.key`)) {
    writeKeyPair(base, getPair());
  }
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
    credentials: issuePrivilegedUser(cas, env),
  });

function user(input: NodeCredentialsInput, commonName: string): KeyPair {
  return issue(input.cas.ca, { subject: { commonName }, usages: ["client"] }, input.env);
}

function ensureConf(
  input: NodeCredentialsInput,
  name: string,
  userName: string,
  getCredentials = (): KubeconfigOptions["credentials"] => user(input, userName),
): void {
  const { spec, node, layout, cas } = input;
  if (!isMissing(input, join(layout.kubernetes, name))) return;

  // As with kubeadm, addons use the load balancer on control plane nodes too.
  const isLocal = node.role === "control-plane" && !["kube-proxy.conf", "dns.conf"].includes(name);
  const server = isLocal ? nodeAddress(spec, node) : spec.loadBalancer;
  const options: KubeconfigOptions = {
    clusterName: spec.name,
    server: `https://${joinHostPort(server, 6443)}`,
    caCert: cas.ca.cert,
    user: userName,
    credentials: getCredentials(),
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
