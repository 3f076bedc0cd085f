import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { humanDuration } from "@flotilla/api";
import { table } from "@flotilla/base";
import { type IssueEnv, issue, type KeyPair, type Usage } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { KUBELET_CERTIFICATE, PKI } from "./certificates.ts";
import type { HostDeps } from "./dependencies.ts";
import { KUBERNETES } from "./layout.ts";

/**
 * How a certificate is stored: next to its key file, embedded in a kubeconfig, or in one PEM file
 * with its key (written by the kubelet).
 */
type StorageFormat = "file" | "kubeconfig" | "joined";

interface CertificateFile {
  /** The name for `certs renew`, as in kubeadm. */
  name: string;
  /** The name of the signing CA. */
  ca: string;
  form: StorageFormat;
  path: string;
  /** kubeadm's description of the certificate. */
  purpose: string;
}

const kubeconfig = (name: string, purpose: string): CertificateFile => ({
  name,
  ca: "ca",
  form: "kubeconfig",
  path: join(KUBERNETES, name),
  purpose: `certificate embedded in the kubeconfig file for ${purpose}`,
});
const file = (name: string, base: string, ca: string, purpose: string): CertificateFile => ({
  name,
  ca,
  form: "file",
  path: join(PKI, `${base}.crt`),
  purpose: `certificate ${purpose}`,
});

/** The certificates of a control plane node, in kubeadm's order. A worker has only the last one. */
const CERTIFICATES: readonly CertificateFile[] = [
  kubeconfig("admin.conf", "the admin to use and for kubeadm itself"),
  file("apiserver", "apiserver", "ca", "for serving the Kubernetes API"),
  file(
    "apiserver-etcd-client",
    "apiserver-etcd-client",
    "etcd-ca",
    "the apiserver uses to access etcd",
  ),
  file(
    "apiserver-kubelet-client",
    "apiserver-kubelet-client",
    "ca",
    "for the API server to connect to kubelet",
  ),
  kubeconfig("controller-manager.conf", "the controller manager to use"),
  file(
    "etcd-healthcheck-client",
    "etcd/healthcheck-client",
    "etcd-ca",
    "for liveness probes to healthcheck etcd",
  ),
  file("etcd-peer", "etcd/peer", "etcd-ca", "for etcd nodes to communicate with each other"),
  file("etcd-server", "etcd/server", "etcd-ca", "for serving etcd"),
  file("front-proxy-client", "front-proxy-client", "front-proxy-ca", "for the front proxy client"),
  kubeconfig("scheduler.conf", "the scheduler manager to use"),
  kubeconfig("super-admin.conf", "the super-admin"),
  {
    name: "kubelet.conf",
    ca: "ca",
    form: "joined",
    path: KUBELET_CERTIFICATE,
    purpose: "certificate for the kubelet to use",
  },
];

const CA_FILES: Record<string, string> = {
  ca: "ca",
  "etcd-ca": "etcd/ca",
  "front-proxy-ca": "front-proxy-ca",
};

export const CERTIFICATE_NAMES: readonly string[] = CERTIFICATES.map(({ name }) => name);

const embedded = /(client-certificate-data: )(\S+)/;

function certificateOf({ form, path }: CertificateFile): X509Certificate {
  const text = readFileSync(path, "utf8");
  return new X509Certificate(
    form === "kubeconfig" ? Buffer.from(embedded.exec(text)?.[2] ?? "", "base64") : text,
  );
}

const expiryOf = (certificate: X509Certificate): number => Date.parse(certificate.validTo);

/** Formats a time as kubeadm does: "Dec 21, 2027 01:30 UTC". */
function expiry(expiryMs: number): string {
  const [, day, month, year, time] = new Date(expiryMs).toUTCString().split(" ");
  return `${month} ${day}, ${year} ${time?.slice(0, 5)} UTC`;
}

const residual = (expiryMs: number, nowMs: number): string =>
  expiryMs < nowMs ? "<invalid>" : humanDuration(expiryMs - nowMs);

/**
 * Prints when this host's certificates expire, as `kubeadm certs check-expiration` does. A worker
 * only has the kubelet's certificate.
 */
export function checkExpiration({ clock, terminal }: HostDeps): void {
  const nowMs = clock.now();
  const entry = CERTIFICATES.filter(({ path }) => existsSync(path));
  if (entry.length === 0) throw new Error("this host isn't a node: it has no certificates");

  const rows = entry.map((each) => {
    const expiryMs = expiryOf(certificateOf(each));
    return [each.name, expiry(expiryMs), residual(expiryMs, nowMs), each.ca, "no"];
  });
  terminal.print(
    table([
      ["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY", "EXTERNALLY MANAGED"],
      ...rows,
    ]),
  );

  const cas = Object.entries(CA_FILES).flatMap(([name, base]) => {
    const path = join(PKI, `${base}.crt`);
    if (!existsSync(path)) return [];
    const expiryMs = expiryOf(new X509Certificate(readFileSync(path)));
    return [
      [
        name,
        expiry(expiryMs),
        residual(expiryMs, nowMs),
        existsSync(path.replace(/crt$/, "key")) ? "no" : "yes",
      ],
    ];
  });
  terminal.print(
    table([["CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME", "EXTERNALLY MANAGED"], ...cas]),
  );

  const advice = expiryAdvice(nowMs);
  if (advice) terminal.print(advice);
}

/**
 * Returns advice if certificates on this host have expired or expire soon, and undefined otherwise.
 */
export function expiryAdvice(nowMs: number): string | undefined {
  const expiring = CERTIFICATES.filter(
    (each) => existsSync(each.path) && expiryOf(certificateOf(each)) < nowMs + EXPIRY_WARNING_MS,
  );
  if (expiring.length === 0) return undefined;
  const names = expiring.map(({ name }) => name).join(", ");
  const expired = expiring.some((each) => expiryOf(certificateOf(each)) < nowMs);
  const what = `certificates of this host ${expired ? "have expired" : "expire within 30 days"}: ${names}.`;
  if (existsSync(join(PKI, "ca.key")))
    return `${what} Renew them, and restart what uses them: flotilla certs renew all --restart`;
  // The kubelet rotates its certificate before it expires, unless the node was powered off.
  if (!expired) return undefined;
  return `${what} This host has to rejoin: flotilla reset, and then the command that \`flotilla token create --print-join-command\` prints on the control plane`;
}

const EXPIRY_WARNING_MS = 30 * 86_400_000;

/**
 * Reissues a certificate with the same subject, SANs and key usages.
 * @param name one of CERTIFICATE_NAMES
 */
export function renew({ clock, random, terminal }: HostDeps, name: string): void {
  const entry = CERTIFICATES.find((each) => each.name === name)!;
  if (!existsSync(entry.path)) return terminal.print(`MISSING! ${entry.purpose}`);
  const base = join(PKI, CA_FILES[entry.ca]!);
  if (!existsSync(`${base}.key`)) {
    return terminal.print(`Detected external ${basename(base)}, ${entry.purpose} can't be renewed`);
  }
  const ca = {
    cert: readFileSync(`${base}.crt`, "utf8"),
    key: readFileSync(`${base}.key`, "utf8"),
  };
  write(entry, reissue(ca, certificateOf(entry), { nowMs: clock.now(), random }));
  terminal.print(`${entry.purpose} renewed`);
}

const USAGES: Record<string, Usage> = {
  "1.3.6.1.5.5.7.3.1": "server",
  "1.3.6.1.5.5.7.3.2": "client",
};

/** Issues a copy of a certificate with a new key and validity period. */
export function reissue(ca: KeyPair, old: X509Certificate, env: IssueEnv): KeyPair {
  const attribute = (key: string) =>
    old.subject
      .split("\n")
      .flatMap((line) => (line.startsWith(`${key}=`) ? [line.slice(key.length + 1)] : []));
  const altNames = (old.subjectAltName ?? "")
    .split(", ")
    .flatMap((entry) => entry.replace(/^(DNS|IP Address):/, "") || []);
  const usages = (old.keyUsage ?? []).flatMap((oid) => USAGES[oid] ?? []);
  return issue(
    ca,
    {
      subject: { commonName: attribute("CN")[0] ?? "", organizations: attribute("O") },
      altNames,
      usages,
    },
    env,
  );
}

function write({ form, path }: CertificateFile, { cert, key }: KeyPair): void {
  if (form === "joined") return replaceFile(path, `${cert}${key}`, 0o600);
  if (form === "file") {
    replaceFile(path.replace(/crt$/, "key"), key, 0o600);
    return replaceFile(path, cert);
  }
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  const text = readFileSync(path, "utf8");
  const renewed = text
    .replace(embedded, `$1${base64(cert)}`)
    .replace(/(client-key-data: )(\S+)/, `$1${base64(key)}`);
  replaceFile(path, renewed, 0o600);
}
