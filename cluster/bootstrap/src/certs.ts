import {
  CA_NAMES,
  CERTIFICATES,
  type CertificateFiles,
  caFile,
  formatExpiration,
  type ManagedCertificate,
  parseExpiryMs,
  renewCertificate,
  systemFiles,
} from "@flotilla/cluster-spec/certificates/index.ts";
import { KUBELET_CERTIFICATE } from "@flotilla/cluster-spec/phases/index.ts";
import type { HostDeps } from "./dependencies.ts";

type Deps = Pick<HostDeps, "clock" | "random" | "terminal">;

const EXPIRY_WARNING_MS = 30 * 86_400_000;

/** The certificates of a control plane host, in kubeadm's order. A worker has only the last one. */
const HOST_CERTIFICATES: readonly ManagedCertificate[] = [
  ...CERTIFICATES,
  {
    name: "kubelet.conf",
    description: "certificate for the kubelet to use",
    ca: "ca",
    read: ({ readFile }) => readFile(KUBELET_CERTIFICATE),
    write: ({ replaceFile }, { cert, key }) => replaceFile(KUBELET_CERTIFICATE, `${cert}${key}`),
  },
];

export const CERTIFICATE_NAMES: readonly string[] = HOST_CERTIFICATES.map(({ name }) => name);

/** Prints when this host's certificates expire, as `kubeadm certs check-expiration` does. */
export function checkExpiration({ clock, terminal }: Deps, files = systemFiles): void {
  const certificates = HOST_CERTIFICATES.filter(({ read }) => read(files) !== undefined);
  if (certificates.length === 0) throw new Error("this host isn't a node: it has no certificates");

  const cas = CA_NAMES.filter((ca) => files.readFile(caFile(ca, "crt")) !== undefined);
  terminal.print(formatExpiration(files, clock.now(), certificates, cas));

  const advice = expiryAdvice(clock.now(), files);
  if (advice) terminal.print(advice);
}

/**
 * Returns advice if certificates on this host have expired or expire soon, and undefined otherwise.
 */
export function expiryAdvice(nowMs: number, files = systemFiles): string | undefined {
  const expiring = listExpired(files, nowMs + EXPIRY_WARNING_MS);
  if (expiring.length === 0) return undefined;

  const expired = listExpired(files, nowMs).length > 0;
  const what = `certificates of this host ${expired ? "have expired" : "expire within 30 days"}: ${expiring.join(", ")}.`;
  if (files.readFile(caFile("ca", "key")) !== undefined) {
    return `${what} Renew them, and restart what uses them: flotilla certs renew all --restart`;
  }

  // The kubelet rotates its certificate before it expires, unless the node was powered off.
  if (!expired) return undefined;
  return `${what} This host has to rejoin: flotilla reset, and then the command that \`flotilla token create --print-join-command\` prints on the control plane`;
}

const listExpired = (files: CertificateFiles, atMs: number): string[] =>
  HOST_CERTIFICATES.filter(({ name, read }) => {
    const pem = read(files);
    return pem !== undefined && parseExpiryMs(name, pem) < atMs;
  }).map(({ name }) => name);

/**
 * Reissues certificates with the same subject, SANs and key usages.
 * @param name one of CERTIFICATE_NAMES, or "all"
 */
export function renew({ clock, random, terminal }: Deps, name: string, files = systemFiles): void {
  for (const certificate of HOST_CERTIFICATES) {
    if (name === "all" || name === certificate.name) {
      terminal.print(renewCertificate(files, certificate, { nowMs: clock.now(), random }));
    }
  }
}
