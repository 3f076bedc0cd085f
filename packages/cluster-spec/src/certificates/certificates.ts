// The certificates that kubeadm manages on a control plane node:
// https://kubernetes.io/docs/setup/best-practices/certificates/
import { dirname, join, resolve } from "node:path";
import { type IssueEnv, type KeyPair, type Kubeconfig, renew } from "@flotilla/pki";
import { parse, stringify } from "yaml";
import { NODE_PATHS } from "../node-paths.ts";
import type { CertificateFiles } from "./files.ts";

/** The paths of the CAs in /etc/kubernetes/pki, without ".crt" and ".key". */
const CA_FILES = { ca: "ca", "etcd-ca": "etcd/ca", "front-proxy-ca": "front-proxy-ca" } as const;
export type CaName = keyof typeof CA_FILES;
export const CA_NAMES = Object.keys(CA_FILES) as CaName[];

export const caFile = (name: CaName, extension: "crt" | "key"): string =>
  join(NODE_PATHS.pki, `${CA_FILES[name]}.${extension}`);

/**
 * Returns undefined for an external CA, which is one whose key isn't on this node.
 * @throws Error if its certificate is missing
 */
export function readCa({ readFile }: CertificateFiles, name: CaName): KeyPair | undefined {
  const cert = readFile(caFile(name, "crt"));
  if (cert === undefined) {
    throw new Error(
      `couldn't load the certificate file ${caFile(name, "crt")}: no such file or directory`,
    );
  }
  const key = readFile(caFile(name, "key"));
  return key === undefined ? undefined : { cert, key };
}

export interface ManagedCertificate {
  name: string;
  description: string;
  ca: CaName;
  /**
   * Returns the certificate as PEM, or undefined if its file is missing.
   * @throws Error if a kubeconfig has none
   */
  read(files: CertificateFiles): string | undefined;
  write(files: CertificateFiles, pair: KeyPair): void;
}

function inPki(name: string, file: string, ca: CaName, description: string): ManagedCertificate {
  const base = join(NODE_PATHS.pki, file);
  return {
    name,
    description,
    ca,
    read: ({ readFile }) => readFile(`${base}.crt`),
    write({ replaceFile }, { cert, key }) {
      replaceFile(`${base}.key`, key);
      replaceFile(`${base}.crt`, cert);
    },
  };
}

function inKubeconfig(name: string, owner: string): ManagedCertificate {
  const path = join(NODE_PATHS.kubernetes, name);

  return {
    name,
    description: `certificate embedded in the kubeconfig file for ${owner}`,
    ca: "ca",
    read({ readFile }) {
      const text = readFile(path);
      if (text === undefined) return undefined;
      const { "client-certificate-data": data, "client-certificate": file } = currentUser(
        parse(text),
        path,
      );
      if (typeof data === "string") return Buffer.from(data, "base64").toString("utf8");
      if (typeof file === "string") return readFile(resolve(dirname(path), file));
      throw new Error(`kubeconfig file ${path} does not have a client certificate`);
    },
    write({ readFile, replaceFile }, { cert, key }) {
      const config = parse(readFile(path) ?? "");
      Object.assign(currentUser(config, path), {
        "client-certificate": undefined,
        "client-key": undefined,
        "client-certificate-data": Buffer.from(cert).toString("base64"),
        "client-key-data": Buffer.from(key).toString("base64"),
      });
      replaceFile(path, stringify(config, { lineWidth: 0 }));
    },
  };
}

function currentUser(config: Partial<Kubeconfig> | null, path: string): Record<string, unknown> {
  const context = config?.contexts?.find(({ name }) => name === config["current-context"])?.context;
  const user = config?.users?.find(({ name }) => name === context?.["user"])?.user;
  if (!user) throw new Error(`invalid kubeconfig file ${path}: its current context has no user`);
  return user;
}

export const CERTIFICATES: readonly ManagedCertificate[] = [
  inKubeconfig("admin.conf", "the admin to use and for kubeadm itself"),
  inPki("apiserver", "apiserver", "ca", "certificate for serving the Kubernetes API"),
  inPki(
    "apiserver-etcd-client",
    "apiserver-etcd-client",
    "etcd-ca",
    "certificate the apiserver uses to access etcd",
  ),
  inPki(
    "apiserver-kubelet-client",
    "apiserver-kubelet-client",
    "ca",
    "certificate for the API server to connect to kubelet",
  ),
  inKubeconfig("controller-manager.conf", "the controller manager to use"),
  inPki(
    "etcd-healthcheck-client",
    "etcd/healthcheck-client",
    "etcd-ca",
    "certificate for liveness probes to healthcheck etcd",
  ),
  inPki(
    "etcd-peer",
    "etcd/peer",
    "etcd-ca",
    "certificate for etcd nodes to communicate with each other",
  ),
  inPki("etcd-server", "etcd/server", "etcd-ca", "certificate for serving etcd"),
  inPki(
    "front-proxy-client",
    "front-proxy-client",
    "front-proxy-ca",
    "certificate for the front proxy client",
  ),
  inKubeconfig("scheduler.conf", "the scheduler manager to use"),
  inKubeconfig("super-admin.conf", "the super-admin"),
];

export const RESTART_NOTE =
  "Done renewing certificates. You must restart the kube-apiserver, kube-controller-manager, kube-scheduler and etcd, so that they can use the new certificates.";

/**
 * Returns what has happened. As upstream, a missing certificate and an external CA are no errors.
 * @param validityMs defaults to a year
 */
export function renewCertificate(
  files: CertificateFiles,
  certificate: ManagedCertificate,
  env: IssueEnv,
  validityMs?: number,
): string {
  const { description } = certificate;
  const current = certificate.read(files);
  if (current === undefined) return `MISSING! ${description}`;
  const ca = readCa(files, certificate.ca);
  if (!ca) return `Detected external ${certificate.ca}, ${description} can't be renewed`;

  certificate.write(files, renew(ca, current, env, validityMs));
  return `${description} renewed`;
}
