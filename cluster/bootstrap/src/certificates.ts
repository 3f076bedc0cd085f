import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  type ClusterAuthorities,
  createAuthority,
  createServiceAccountKey,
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
import { KUBELET, KUBERNETES } from "./layout.ts";

export const PKI = join(KUBERNETES, "pki");
export const KUBELET_CERTIFICATE = join(KUBELET, "pki/kubelet-client-current.pem");
const SECRET = 0o600;

/** The files of a control plane that are the same on all of its hosts. `upload-certs` and `--certificate-key` pass them on. */
export const SHARED_FILES = [
  ...["ca.crt", "ca.key", "sa.pub", "sa.key", "front-proxy-ca.crt", "front-proxy-ca.key"],
  ...["etcd/ca.crt", "etcd/ca.key"],
] as const;

export interface HostNames {
  node: string;
  address: string;
  /** Further names and addresses at which clients reach the API server. */
  extra: readonly string[];
}

type Say = (line: string) => void;

/** Reads an authority that exists already, which users may have brought, or creates it. */
function authority(base: string, commonName: string, env: IssueEnv, say: Say): KeyPair {
  const [crt, key] = [join(PKI, `${base}.crt`), join(PKI, `${base}.key`)];
  if (existsSync(crt) && existsSync(key)) {
    say(`[certs] Using existing ${base} certificate authority`);
    return { cert: readFileSync(crt, "utf8"), key: readFileSync(key, "utf8") };
  }
  const pair = createAuthority(commonName, env);
  write(base, pair, say);
  return pair;
}

function write(base: string, pair: KeyPair, say: Say): void {
  say(`[certs] Generating ${JSON.stringify(base)} certificate and key`);
  mkdirSync(dirname(join(PKI, base)), { recursive: true });
  replaceFile(join(PKI, `${base}.crt`), pair.cert);
  replaceFile(join(PKI, `${base}.key`), pair.key, SECRET);
}

function serviceAccountKey(say: Say): ClusterAuthorities["serviceAccount"] {
  const [pub, key] = [join(PKI, "sa.pub"), join(PKI, "sa.key")];
  if (existsSync(pub) && existsSync(key)) {
    say(`[certs] Using the existing "sa" key`);
    return { publicPem: readFileSync(pub, "utf8"), privatePem: readFileSync(key, "utf8") };
  }
  const pair = createServiceAccountKey();
  say(`[certs] Generating "sa" key and public key`);
  replaceFile(key, pair.privatePem, SECRET);
  replaceFile(pub, pair.publicPem);
  return pair;
}

/** Writes all certificates and kubeconfigs of a control plane, as kubeadm's phases `certs` and `kubeconfig` do. */
export function writeControlPlaneAccess(
  { server, names, clusterName }: { server: string; names: HostNames; clusterName: string },
  env: IssueEnv,
  say: Say,
): void {
  say(`[certs] Using certificateDir folder ${JSON.stringify(PKI)}`);
  mkdirSync(join(PKI, "etcd"), { recursive: true });
  const authorities: ClusterAuthorities = {
    ca: authority("ca", "kubernetes", env, say),
    frontProxyCa: authority("front-proxy-ca", "front-proxy-ca", env, say),
    etcdCa: authority("etcd/ca", "etcd-ca", env, say),
    serviceAccount: serviceAccountKey(say),
  };
  const certs = issueControlPlane(authorities, names, env);
  write("apiserver", certs.apiserver, say);
  say(`[certs] apiserver serving cert is signed for ${[names.node, names.address, ...names.extra].join(", ")}`);
  write("apiserver-kubelet-client", certs.apiserverKubeletClient, say);
  write("front-proxy-client", issueFrontProxy(authorities, env), say);
  write("etcd/server", certs.etcdServer, say);
  write("etcd/peer", certs.etcdPeer, say);
  write("etcd/healthcheck-client", certs.etcdHealthcheckClient, say);
  write("apiserver-etcd-client", certs.apiserverEtcdClient, say);

  say(`[kubeconfig] Using kubeconfig folder ${JSON.stringify(KUBERNETES)}`);
  const own = { server: `https://${names.address}:6443`, grpcServers: [`${names.address}:6444`] };
  const conf = (
    file: string,
    user: string,
    credentials: KubeconfigOptions["credentials"],
    where: { server: string; grpcServers?: string[] },
  ) => {
    say(`[kubeconfig] Writing ${JSON.stringify(file)} kubeconfig file`);
    replaceFile(join(KUBERNETES, file), kubeconfigYaml({ clusterName, caCert: authorities.ca.cert, user, credentials, ...where }), SECRET);
  };
  const subject = { commonName: "kubernetes-admin", organizations: [ADMINS] };
  conf("admin.conf", "kubernetes-admin", issue(authorities.ca, { subject, usages: ["client"] }, env), { server });
  conf("super-admin.conf", "kubernetes-super-admin", issueAdmin(authorities, env), { server: own.server });
  const kubelet = issueKubelet(authorities, { name: names.node, addresses: [names.address] }, env);
  // The kubelet renews the certificate in this file.
  mkdirSync(dirname(KUBELET_CERTIFICATE), { recursive: true });
  replaceFile(KUBELET_CERTIFICATE, `${kubelet.client.cert}${kubelet.client.key}`, SECRET);
  conf("kubelet.conf", `system:node:${names.node}`, { certFile: KUBELET_CERTIFICATE, keyFile: KUBELET_CERTIFICATE }, own);
  conf("controller-manager.conf", "system:kube-controller-manager", certs.controllerManager, own);
  conf("scheduler.conf", "system:kube-scheduler", certs.scheduler, own);
}

/** The group of the users of `admin.conf`. Unlike those of system:masters, its rights can be taken away. */
export const ADMINS = "kubeadm:cluster-admins";
