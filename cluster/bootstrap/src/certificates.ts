import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeKeyPair } from "@flotilla/cluster-spec/certificates/index.ts";
import {
  type ClusterCas,
  CONTROL_PLANE_KEY_PAIRS,
  type ControlPlaneNames,
  createCa,
  createServiceAccountKey,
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
import { KUBELET, KUBERNETES } from "./layout.ts";

export const PKI = join(KUBERNETES, "pki");
export const KUBELET_CERTIFICATE = join(KUBELET, "pki/kubelet-client-current.pem");
const SECRET = 0o600;

/**
 * Files shared by all control plane nodes. `upload-certs` and `--certificate-key` distribute them.
 */
export const SHARED_FILES = [
  ...["ca.crt", "ca.key", "sa.pub", "sa.key", "front-proxy-ca.crt", "front-proxy-ca.key"],
  ...["etcd/ca.crt", "etcd/ca.key"],
] as const;

type Print = (line: string) => void;

/** Loads an existing CA, which the user may have provided, or creates one. */
function ensureCa(base: string, commonName: string, env: IssueEnv, print: Print): KeyPair {
  const crt = join(PKI, `${base}.crt`);
  const key = join(PKI, `${base}.key`);
  if (existsSync(crt) && existsSync(key)) {
    print(`[certs] Using existing ${base} certificate authority`);
    return { cert: readFileSync(crt, "utf8"), key: readFileSync(key, "utf8") };
  }
  const pair = createCa(commonName, env);
  write(base, pair, print);
  return pair;
}

function write(base: string, pair: KeyPair, print: Print): void {
  print(`[certs] Generating ${JSON.stringify(base)} certificate and key`);
  mkdirSync(dirname(join(PKI, base)), { recursive: true });
  writeKeyPair(join(PKI, base), pair);
}

function serviceAccountKey(print: Print): ClusterCas["serviceAccount"] {
  const pub = join(PKI, "sa.pub");
  const key = join(PKI, "sa.key");
  if (existsSync(pub) && existsSync(key)) {
    print(`[certs] Using the existing "sa" key`);
    return { publicPem: readFileSync(pub, "utf8"), privatePem: readFileSync(key, "utf8") };
  }
  const pair = createServiceAccountKey();
  print(`[certs] Generating "sa" key and public key`);
  replaceFile(key, pair.privatePem, SECRET);
  replaceFile(pub, pair.publicPem);
  return pair;
}

/**
 * Writes all certificates and kubeconfigs of a control plane, as kubeadm's phases `certs` and
 * `kubeconfig` do.
 */
export function writeControlPlaneCredentials(
  { server, names, clusterName }: { server: string; names: ControlPlaneNames; clusterName: string },
  env: IssueEnv,
  print: Print,
): void {
  print(`[certs] Using certificateDir folder ${JSON.stringify(PKI)}`);
  mkdirSync(join(PKI, "etcd"), { recursive: true });
  const cas: ClusterCas = {
    ca: ensureCa("ca", "kubernetes", env, print),
    frontProxyCa: ensureCa("front-proxy-ca", "front-proxy-ca", env, print),
    etcdCa: ensureCa("etcd/ca", "etcd-ca", env, print),
    serviceAccount: serviceAccountKey(print),
  };
  const certs = issueControlPlane(cas, names, env);
  for (const base of CONTROL_PLANE_KEY_PAIRS) write(base, certs[base], print);
  print(
    `[certs] apiserver serving cert is signed for ${[names.node, names.address, ...names.extra].join(", ")}`,
  );

  print(`[kubeconfig] Using kubeconfig folder ${JSON.stringify(KUBERNETES)}`);
  const local = { server: `https://${names.address}:6443`, grpcServers: [`${names.address}:6444`] };
  const conf = (
    file: string,
    user: string,
    credentials: KubeconfigOptions["credentials"],
    where: { server: string; grpcServers?: string[] },
  ) => {
    print(`[kubeconfig] Writing ${JSON.stringify(file)} kubeconfig file`);
    replaceFile(
      join(KUBERNETES, file),
      kubeconfigYaml({ clusterName, caCert: cas.ca.cert, user, credentials, ...where }),
      SECRET,
    );
  };
  const subject = { commonName: "kubernetes-admin", organizations: [ADMINS] };
  conf("admin.conf", "kubernetes-admin", issue(cas.ca, { subject, usages: ["client"] }, env), {
    server,
  });
  conf("super-admin.conf", "kubernetes-super-admin", issuePrivilegedUser(cas, env), {
    server: local.server,
  });
  const kubelet = issueKubelet(cas, { name: names.node, addresses: [names.address] }, env);
  // The kubelet rotates the certificate in this file.
  mkdirSync(dirname(KUBELET_CERTIFICATE), { recursive: true });
  replaceFile(KUBELET_CERTIFICATE, `${kubelet.client.cert}${kubelet.client.key}`, SECRET);
  conf(
    "kubelet.conf",
    `system:node:${names.node}`,
    { certFile: KUBELET_CERTIFICATE, keyFile: KUBELET_CERTIFICATE },
    local,
  );
  conf("controller-manager.conf", "system:kube-controller-manager", certs.controllerManager, local);
  conf("scheduler.conf", "system:kube-scheduler", certs.scheduler, local);
}

/** The group of the `admin.conf` user. Unlike system:masters, its permissions can be revoked. */
export const ADMINS = "kubeadm:cluster-admins";
