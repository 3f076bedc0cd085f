import { createCa, type IssueEnv, issue, type KeyPair } from "./certificate.ts";
import { createServiceAccountKey } from "./keys.ts";
import type { Subject } from "./name.ts";

/** The CAs and keys that all nodes of a cluster share, as created by kubeadm's "certs" phase. */
export interface ClusterCas {
  /** Signs every Kubernetes certificate. */
  ca: KeyPair;
  /**
   * Signs etcd's certificates. It is a separate CA, so that a kubelet's certificate gives no access
   * to etcd.
   */
  etcdCa: KeyPair;
  /**
   * Signs the client certificates that API servers present to extension API servers. Such a
   * certificate can impersonate any user there, so this CA must sign nothing else.
   */
  frontProxyCa: KeyPair;
  serviceAccount: { privatePem: string; publicPem: string };
}

export function createClusterCas(env: IssueEnv): ClusterCas {
  return {
    ca: createCa("kubernetes", env),
    etcdCa: createCa("etcd-ca", env),
    frontProxyCa: createCa("front-proxy-ca", env),
    serviceAccount: createServiceAccountKey(),
  };
}

export interface ControlPlaneNames {
  node: string;
  address: string;
  /**
   * Extra SANs of the API server: the names and addresses of the load balancer and of the
   * kubernetes Service.
   */
  extra: readonly string[];
}

/** The paths of a control plane's key pairs in /etc/kubernetes/pki, without ".crt" and ".key". */
export const CONTROL_PLANE_KEY_PAIRS = [
  "apiserver",
  "apiserver-kubelet-client",
  "front-proxy-client",
  "etcd/server",
  "etcd/peer",
  "etcd/healthcheck-client",
  "apiserver-etcd-client",
] as const;

export type ControlPlaneCerts = Record<(typeof CONTROL_PLANE_KEY_PAIRS)[number], KeyPair>;

const SERVICE_NAMES = [
  "kubernetes",
  "kubernetes.default",
  "kubernetes.default.svc",
  "kubernetes.default.svc.cluster.local",
];
const LOCAL = ["localhost", "127.0.0.1", "::1"];

export function issueControlPlane(
  cas: ClusterCas,
  names: ControlPlaneNames,
  env: IssueEnv,
): ControlPlaneCerts {
  const { ca, etcdCa } = cas;
  const { node, address } = names;

  const etcdCert = (commonName: string, usages: ("server" | "client")[]) =>
    issue(etcdCa, { subject: { commonName }, altNames: [node, ...LOCAL, address], usages }, env);

  return {
    apiserver: issue(
      ca,
      {
        subject: { commonName: "kube-apiserver" },
        altNames: [node, ...SERVICE_NAMES, ...LOCAL, address, ...names.extra],
        usages: ["server"],
      },
      env,
    ),
    "apiserver-kubelet-client": issuePrivilegedUser(cas, env, "kube-apiserver-kubelet-client"),
    "front-proxy-client": issueFrontProxy(cas, env),
    "apiserver-etcd-client": issue(
      etcdCa,
      { subject: { commonName: "kube-apiserver-etcd-client" }, usages: ["client"] },
      env,
    ),
    "etcd/server": etcdCert(node, ["server", "client"]),
    "etcd/peer": etcdCert(node, ["server", "client"]),
    "etcd/healthcheck-client": issue(
      etcdCa,
      { subject: { commonName: "kube-etcd-healthcheck-client" }, usages: ["client"] },
      env,
    ),
  };
}

/**
 * Issues a client certificate. Its common name is the user, and its organizations are the groups.
 */
export function issueUser({ ca }: ClusterCas, subject: Subject, env: IssueEnv): KeyPair {
  return issue(ca, { subject, usages: ["client"] }, env);
}

/** Issues a client certificate in the group system:masters, which bypasses RBAC. */
export function issuePrivilegedUser(
  cas: ClusterCas,
  env: IssueEnv,
  user = "kubernetes-admin",
): KeyPair {
  return issueUser(cas, { commonName: user, organizations: ["system:masters"] }, env);
}

export function issueKubelet(
  cas: ClusterCas,
  node: { name: string; addresses: readonly string[] },
  env: IssueEnv,
): { client: KeyPair; serving: KeyPair } {
  const subject = { commonName: `system:node:${node.name}`, organizations: ["system:nodes"] };
  return {
    client: issue(cas.ca, { subject, usages: ["client"] }, env),
    serving: issue(
      cas.ca,
      { subject, altNames: [node.name, ...node.addresses, ...LOCAL], usages: ["server"] },
      env,
    ),
  };
}

/** Issues the client certificate that API servers present to extension API servers. */
export function issueFrontProxy(
  { frontProxyCa }: Pick<ClusterCas, "frontProxyCa">,
  env: IssueEnv,
): KeyPair {
  return issue(
    frontProxyCa,
    { subject: { commonName: "front-proxy-client" }, usages: ["client"] },
    env,
  );
}
