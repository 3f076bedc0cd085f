/**
 * What each of Kubernetes' signers accepts, as in the documentation "Certificate Signing Requests".
 * The messages are upstream's.
 */
import type { ParsedCsr } from "@flotilla/pki";

export const CLIENT_SIGNER = "kubernetes.io/kube-apiserver-client-kubelet";
export const SERVING_SIGNER = "kubernetes.io/kubelet-serving";
const NODE_USER = "system:node:";
const NODES_GROUP = "system:nodes";

type Rule = (csr: ParsedCsr, usages: readonly string[]) => string | undefined;

/** Returns why a signer can't sign a request, or undefined if it can. */
export const SIGNER_RULES: Readonly<Record<string, Rule>> = {
  [CLIENT_SIGNER]: ({ subject, dnsNames, ipAddresses, emails, uris }, usages) => {
    if (!isInNodesGroup(subject)) return WRONG_ORGANIZATION;
    const unwanted = altNameProblem({ DNS: dnsNames, Email: emails, IP: ipAddresses, URI: uris });
    return unwanted ?? nameProblem(subject) ?? usageProblem(usages, "client auth");
  },
  [SERVING_SIGNER]: ({ subject, dnsNames, ipAddresses, emails, uris }, usages) => {
    if (!isInNodesGroup(subject)) return WRONG_ORGANIZATION;
    if (dnsNames.length + ipAddresses.length === 0) return "DNS or IP subjectAltName is required";
    return (
      altNameProblem({ Email: emails, URI: uris }) ??
      usageProblem(usages, "server auth") ??
      nameProblem(subject)
    );
  },
  "kubernetes.io/kube-apiserver-client": (_csr, usages) => {
    const wrong = usages.find(
      (usage) => !["digital signature", "key encipherment", "client auth"].includes(usage),
    );
    if (wrong !== undefined) return `invalid usage for client certificate: ${wrong}`;
    return usages.includes("client auth")
      ? undefined
      : "missing required usage for client certificate: client auth";
  },
  "kubernetes.io/legacy-unknown": () => undefined,
};

const WRONG_ORGANIZATION = "subject organization is not system:nodes";

const isInNodesGroup = ({ organizations }: ParsedCsr["subject"]): boolean =>
  organizations.length === 1 && organizations[0] === NODES_GROUP;

const nameProblem = ({ commonName }: ParsedCsr["subject"]): string | undefined =>
  commonName.startsWith(NODE_USER)
    ? undefined
    : `subject common name does not begin with ${NODE_USER}`;

/**
 * Returns why the request's subjectAltNames are not allowed, if they aren't.
 * @param forbidden the request's subjectAltNames of each type that it must not have
 */
function altNameProblem(forbidden: Record<string, readonly string[]>): string | undefined {
  const [type] = Object.entries(forbidden).find(([, names]) => names.length > 0) ?? [];
  return type && `${type} subjectAltNames are not allowed`;
}

/**
 * Returns why the request's usages are not allowed, if they aren't. Key encipherment is optional,
 * since it is only used with RSA keys.
 */
function usageProblem(usages: readonly string[], needed: string): string | undefined {
  const allowed = ["digital signature", "key encipherment", needed].sort();
  const isComplete = usages.includes(needed) && usages.includes("digital signature");
  return isComplete && usages.every((usage) => allowed.includes(usage))
    ? undefined
    : `usages did not match [${allowed.join(" ")}]`;
}
