import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { humanDuration } from "@flotilla/api";
import { table } from "@flotilla/base";
import { type IssueEnv, issue, type KeyPair, type Usage } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { KUBELET_CERTIFICATE, PKI } from "./certificates.ts";
import type { HostPorts } from "./dependencies.ts";
import { KUBERNETES } from "./layout.ts";

/** Where a certificate is: a file with its key beside it, a kubeconfig, or a file with both, which the kubelet writes. */
type Form = "file" | "kubeconfig" | "joined";

interface Held {
  /** The name by which `certs renew` knows it, which is kubeadm's. */
  name: string;
  /** The name of the authority that signs it. */
  authority: string;
  form: Form;
  path: string;
  /** What it is for, in kubeadm's words. */
  purpose: string;
}

const kubeconfig = (name: string, purpose: string): Held => ({
  name,
  authority: "ca",
  form: "kubeconfig",
  path: join(KUBERNETES, name),
  purpose: `certificate embedded in the kubeconfig file for ${purpose}`,
});
const file = (name: string, base: string, authority: string, purpose: string): Held => ({
  ...{ name, authority, form: "file", path: join(PKI, `${base}.crt`), purpose: `certificate ${purpose}` },
});

/** The certificates of a control plane, in kubeadm's order. The last one is the only one of a worker. */
const CERTIFICATES: readonly Held[] = [
  kubeconfig("admin.conf", "the admin to use and for kubeadm itself"),
  file("apiserver", "apiserver", "ca", "for serving the Kubernetes API"),
  file("apiserver-etcd-client", "apiserver-etcd-client", "etcd-ca", "the apiserver uses to access etcd"),
  file("apiserver-kubelet-client", "apiserver-kubelet-client", "ca", "for the API server to connect to kubelet"),
  kubeconfig("controller-manager.conf", "the controller manager to use"),
  file("etcd-healthcheck-client", "etcd/healthcheck-client", "etcd-ca", "for liveness probes to healthcheck etcd"),
  file("etcd-peer", "etcd/peer", "etcd-ca", "for etcd nodes to communicate with each other"),
  file("etcd-server", "etcd/server", "etcd-ca", "for serving etcd"),
  file("front-proxy-client", "front-proxy-client", "front-proxy-ca", "for the front proxy client"),
  kubeconfig("scheduler.conf", "the scheduler manager to use"),
  kubeconfig("super-admin.conf", "the super-admin"),
  { name: "kubelet.conf", authority: "ca", form: "joined", path: KUBELET_CERTIFICATE, purpose: "certificate for the kubelet to use" },
];

const AUTHORITIES: Record<string, string> = { ca: "ca", "etcd-ca": "etcd/ca", "front-proxy-ca": "front-proxy-ca" };

export const CERTIFICATE_NAMES: readonly string[] = CERTIFICATES.map(({ name }) => name);

const embedded = /(client-certificate-data: )(\S+)/;

function certificateOf({ form, path }: Held): X509Certificate {
  const text = readFileSync(path, "utf8");
  return new X509Certificate(form === "kubeconfig" ? Buffer.from(embedded.exec(text)?.[2] ?? "", "base64") : text);
}

const endOf = (certificate: X509Certificate): number => Date.parse(certificate.validTo);

/** Writes a time as kubeadm does: "Dec 21, 2027 01:30 UTC". */
function expiry(end_ms: number): string {
  const [, day, month, year, time] = new Date(end_ms).toUTCString().split(" ");
  return `${month} ${day}, ${year} ${time!.slice(0, 5)} UTC`;
}

const residual = (end_ms: number, now_ms: number): string => (end_ms < now_ms ? "<invalid>" : humanDuration(end_ms - now_ms));

/** Prints when the certificates of this host expire, as `kubeadm certs check-expiration` does. A worker only has that of its kubelet. */
export function checkExpiration({ clock, terminal }: HostPorts): void {
  const now_ms = clock.now();
  const held = CERTIFICATES.filter(({ path }) => existsSync(path));
  if (held.length === 0) throw new Error("this host isn't a node: it has no certificates");
  const rows = held.map((each) => {
    const end_ms = endOf(certificateOf(each));
    return [each.name, expiry(end_ms), residual(end_ms, now_ms), each.authority, "no"];
  });
  terminal.say(table([["CERTIFICATE", "EXPIRES", "RESIDUAL TIME", "CERTIFICATE AUTHORITY", "EXTERNALLY MANAGED"], ...rows]));
  const authorities = Object.entries(AUTHORITIES).flatMap(([name, base]) => {
    const path = join(PKI, `${base}.crt`);
    if (!existsSync(path)) return [];
    const end_ms = endOf(new X509Certificate(readFileSync(path)));
    return [[name, expiry(end_ms), residual(end_ms, now_ms), existsSync(path.replace(/crt$/, "key")) ? "no" : "yes"]];
  });
  terminal.say(table([["CERTIFICATE AUTHORITY", "EXPIRES", "RESIDUAL TIME", "EXTERNALLY MANAGED"], ...authorities]));
  const advice = expiryAdvice(now_ms);
  if (advice) terminal.say(advice);
}

/** Says what to do if certificates of this host have expired or soon will. Undefined if all is well. */
export function expiryAdvice(now_ms: number): string | undefined {
  const soon = CERTIFICATES.filter((each) => existsSync(each.path) && endOf(certificateOf(each)) < now_ms + SOON_MS);
  if (soon.length === 0) return undefined;
  const names = soon.map(({ name }) => name).join(", ");
  const expired = soon.some((each) => endOf(certificateOf(each)) < now_ms);
  const what = `certificates of this host ${expired ? "have expired" : "expire within 30 days"}: ${names}.`;
  if (existsSync(join(PKI, "ca.key"))) return `${what} Renew them, and restart what uses them: flotilla certs renew all --restart`;
  // The kubelet renews its certificate in time, unless it was off.
  if (!expired) return undefined;
  return `${what} This host has to rejoin: flotilla reset, and then the command that \`flotilla token create --print-join-command\` prints on the control plane`;
}

const SOON_MS = 30 * 86_400_000;

/** Issues a certificate anew, for the same owner, names and uses. @param name one of CERTIFICATE_NAMES */
export function renew({ clock, random, terminal }: HostPorts, name: string): void {
  const held = CERTIFICATES.find((each) => each.name === name)!;
  if (!existsSync(held.path)) return terminal.say(`MISSING! ${held.purpose}`);
  const base = join(PKI, AUTHORITIES[held.authority]!);
  if (!existsSync(`${base}.key`)) {
    return terminal.say(`Detected external ${basename(base)}, ${held.purpose} can't be renewed`);
  }
  const authority = { cert: readFileSync(`${base}.crt`, "utf8"), key: readFileSync(`${base}.key`, "utf8") };
  write(held, reissue(authority, certificateOf(held), { now_ms: clock.now(), random }));
  terminal.say(`${held.purpose} renewed`);
}

const USAGES: Record<string, Usage> = { "1.3.6.1.5.5.7.3.1": "server", "1.3.6.1.5.5.7.3.2": "client" };

/** Returns a certificate with a new key that is otherwise like an old one. */
export function reissue(authority: KeyPair, old: X509Certificate, env: IssueEnv): KeyPair {
  const part = (key: string) => old.subject.split("\n").flatMap((line) => (line.startsWith(`${key}=`) ? [line.slice(key.length + 1)] : []));
  const altNames = (old.subjectAltName ?? "").split(", ").flatMap((entry) => entry.replace(/^(DNS|IP Address):/, "") || []);
  const usages = (old.keyUsage ?? []).flatMap((oid) => USAGES[oid] ?? []);
  return issue(authority, { subject: { commonName: part("CN")[0] ?? "", organizations: part("O") }, altNames, usages }, env);
}

function write({ form, path }: Held, { cert, key }: KeyPair): void {
  if (form === "joined") return replaceFile(path, `${cert}${key}`, 0o600);
  if (form === "file") {
    replaceFile(path.replace(/crt$/, "key"), key, 0o600);
    return replaceFile(path, cert);
  }
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  const text = readFileSync(path, "utf8");
  const renewed = text.replace(embedded, `$1${base64(cert)}`).replace(/(client-key-data: )(\S+)/, `$1${base64(key)}`);
  replaceFile(path, renewed, 0o600);
}
