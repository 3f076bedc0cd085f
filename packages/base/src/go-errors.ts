// Node.js and Go report the same failure in different words. Users search the web for an error, and
// will meet it again in production, so components use the words of Go's os, net and crypto/tls.

const CONNECT_ERRORS: Record<string, string> = {
  ECONNREFUSED: "connection refused",
  EHOSTUNREACH: "no route to host",
  ENETUNREACH: "network is unreachable",
  ENOENT: "no such file or directory",
  ETIMEDOUT: "connection timed out",
};

const UNVERIFIED = "tls: failed to verify certificate: x509:";
const UNKNOWN_AUTHORITY = `${UNVERIFIED} certificate signed by unknown authority`;
const EXPIRED = `${UNVERIFIED} certificate has expired or is not yet valid`;

/** OpenSSL's verification errors: Node's code, OpenSSL's text, and Go's. */
const TLS_ERRORS = [
  ["SELF_SIGNED_CERT_IN_CHAIN", "self-signed certificate in certificate chain", UNKNOWN_AUTHORITY],
  ["DEPTH_ZERO_SELF_SIGNED_CERT", "self-signed certificate", UNKNOWN_AUTHORITY],
  ["UNABLE_TO_VERIFY_LEAF_SIGNATURE", "unable to verify the first certificate", UNKNOWN_AUTHORITY],
  [
    "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
    "unable to get local issuer certificate",
    UNKNOWN_AUTHORITY,
  ],
  ["CERT_SIGNATURE_FAILURE", "certificate signature failure", UNKNOWN_AUTHORITY],
  ["CERT_HAS_EXPIRED", "certificate has expired", EXPIRED],
  ["CERT_NOT_YET_VALID", "certificate is not yet valid", EXPIRED],
  [
    "INVALID_PURPOSE",
    "unsuitable certificate purpose",
    `${UNVERIFIED} certificate specifies an incompatible key usage`,
  ],
] as const;

/**
 * Rewrites the errors of Node.js within a message, and leaves the rest.
 * @example toGoMessage("connect ECONNREFUSED 10.0.0.1:80")
 * // "dial tcp 10.0.0.1:80: connect: connection refused"
 */
export function toGoMessage(message: string): string {
  const rewritten = message
    .replace(/The pending stream has been canceled \(caused by: (.*)\)/, "$1")
    .replace(/\bE[A-Z]+: ([a-z /-]{1,40}), (\w+) '([^']*)'(?! ->)/, "$2 $3: $1")
    .replace(/\bgetaddrinfo (?:ENOTFOUND|EAI_AGAIN) (\S+)/, "dial tcp: lookup $1: no such host")
    .replace(/\bconnect (E[A-Z]+) ([^\s),]+)/, (text, code: string, address: string) =>
      CONNECT_ERRORS[code]
        ? `dial ${formatTarget(address)}: connect: ${CONNECT_ERRORS[code]}`
        : text,
    );

  for (const [code, text, goText] of TLS_ERRORS) {
    // Node.js appends advice about its own flags after a semicolon.
    const pattern = new RegExp(`(^|: )(?:${code}|${text})(?:;.*)?$`);
    if (pattern.test(rewritten)) return rewritten.replace(pattern, `$1${goText}`);
  }
  return rewritten;
}

/** @param address a socket's path, or "HOST:PORT", in which Node.js doesn't bracket IPv6 */
function formatTarget(address: string): string {
  if (address.startsWith("/")) return `unix ${address}`;
  return `tcp ${address.replace(/^([^[]*:.*):(\d+)$/, "[$1]:$2")}`;
}
